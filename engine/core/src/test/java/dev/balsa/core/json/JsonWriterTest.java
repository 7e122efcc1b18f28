package dev.balsa.core.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonWriterTest {
  @Test
  void writesEveryKindOfValueAndEscapesStrings() {
    String json =
        new JsonWriter()
            .text("text\"", "\"\\\n\u0001é")
            .number("number", Long.MIN_VALUE)
            .bool("boolean", true)
            .json("json", "{\"a\":[]}")
            .array("array", List.of("1", "\"2\""))
            .end();
    assertThat(json)
        .isEqualTo(
            "{\"text\\\"\":\"\\\"\\\\\\u000a\\u0001é\",\"number\":-9223372036854775808,"
                + "\"boolean\":true,\"json\":{\"a\":[]},\"array\":[1,\"2\"]}");
    assertThat(new JsonWriter().end()).isEqualTo("{}");
  }
}
