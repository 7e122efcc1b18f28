package dev.balsa.lab.nodefiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonObjectsTest {
  @Test
  void onlyOneCompleteObjectIsParsed() {
    assertThat(JsonObjects.parse("{\"term\": 2, \"x\": [\"y\", false]}"))
        .hasToString("{\"term\":2,\"x\":[\"y\",false]}");
    for (String text : List.of("{\"term\": 2", "[]", "", "{} {}", "{\"a\":".repeat(100_000))) {
      assertThatThrownBy(() -> JsonObjects.parse(text))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
