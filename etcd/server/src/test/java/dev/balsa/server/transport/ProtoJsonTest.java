package dev.balsa.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.RangeRequest;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtoJsonTest {
  private final ProtoJson reader = new ProtoJson(4);

  private RangeRequest read(String json) throws InvalidProtocolBufferException {
    RangeRequest.Builder request = RangeRequest.newBuilder();
    reader.read(Bytes.utf8(json), request);
    return request.build();
  }

  private void assertRejected(String json, String message) {
    assertThatExceptionOfType(InvalidProtocolBufferException.class)
        .isThrownBy(() -> read(json))
        .withMessageContaining(message);
  }

  @Test
  void ignoresLineBreaksInBase64() throws InvalidProtocolBufferException {
    String longKey = "YWJj\\n".repeat(20_000);
    RangeRequest request =
        read("{\"key\" : \"" + longKey + "\", \"limit\":3,\"range_end\":\"Y\\r\\u000aQ==\\n\"}");
    assertThat(request.getKey().toStringUtf8()).isEqualTo("abc".repeat(20_000));
    assertThat(request.getLimit()).isEqualTo(3);
    assertThat(request.getRangeEnd().toStringUtf8()).isEqualTo("a");
    assertRejected("{\"key\":\"YQ==\\n\\\",\\\"limit\\\":\\\"1\"}", "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "{",
        "}",
        "[",
        "]",
        "[1",
        "[1,",
        "[1,]",
        "[,1]",
        "[1 2]",
        "{\"a\"}",
        "{\"a\":}",
        "{\"a\":1,}",
        "{\"a\":1 \"b\":2}",
        "{a:1}",
        "{'a':1}",
        "{1:1}",
        "{\"a\":1]",
        "[1}",
        "nul",
        "nullx",
        "True",
        "01",
        "1.",
        ".5",
        "+1",
        "-",
        "1e",
        "1e+",
        "--1",
        "0x1",
        "\"",
        "\"a",
        "\"\\\"",
        "\"\\x\"",
        "\"\\u12\"",
        "\"\\u12g4\"",
        "\"\n\"",
        "1 2",
        "{} {}",
        "// c\n1",
        "/* c */ 1",
        "NaN",
        "\u00a01"
      })
  void rejectsMalformedJsonEvenInAnUnknownField(String value) {
    assertRejected("{\"unknown\":" + value + "}", "invalid JSON");
  }

  @Test
  void ignoresTextAfterTheObject() throws InvalidProtocolBufferException {
    assertThat(read("{\"limit\":1} {\"limit\":2} x").getLimit()).isEqualTo(1);
  }

  @Test
  void ignoresUnknownEnumNames() throws InvalidProtocolBufferException {
    assertThat(read("{\"sort_order\":\"UP\",\"sort_target\":\"2\"}"))
        .isEqualTo(RangeRequest.getDefaultInstance());
  }

  @Test
  void limitsNestingEvenInAnUnknownField() throws Exception {
    assertThat(read("{\"unknown\":[[[]]],\"limit\":1}").getLimit()).isEqualTo(1);
    assertRejected("{\"unknown\":[[[[]]]]}", "nesting depth (5) exceeds");
  }

  @Test
  void checksFieldsUnderBothOfTheirNames() {
    assertRejected("{\"sort_order\":true}", "invalid value for sort_order");
    assertRejected("{\"sortOrder\":true}", "invalid value for sort_order");
  }

  @Test
  void findsTheEndOfEachObjectInAStream() {
    Bytes stream = Bytes.utf8("xx{\"é\":\"}\\\"\"}\n{}{\"b\":").slice(2, 22);
    assertThat(reader.objectEnd(stream, 0)).isEqualTo(12);
    assertThat(reader.objectEnd(stream, 12)).isEqualTo(15);
    assertThat(reader.objectEnd(stream, 15)).isEqualTo(20);
    assertThat(reader.objectEnd(stream, 20)).isEqualTo(20);
  }

  @Test
  void randomInputIsReadOrRejected() {
    Random random = new Random(1);
    String characters = "{}[]\",:\\u0123456789.eE+-truefalsn \n";
    int rejected = 0;
    for (int i = 0; i < 10_000; i++) {
      StringBuilder text = new StringBuilder("{\"limit\":");
      for (int length = random.nextInt(12); length > 0; length--) {
        text.append(characters.charAt(random.nextInt(characters.length())));
      }
      try {
        read(text + "}");
      } catch (InvalidProtocolBufferException e) {
        rejected++;
      }
    }
    assertThat(rejected).isBetween(1, 9_999);
  }
}
