package dev.balsa.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.CodecException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextCodecTest {
  @Test
  void writesTextWithoutQuotesAndReadsItBack() {
    roundTrip(String.class, "grüße/€", "grüße/€");
    roundTrip(Integer.class, -5, "-5");
    roundTrip(Long.class, Long.MAX_VALUE, "9223372036854775807");
    roundTrip(TimeUnit.class, TimeUnit.DAYS, "DAYS");
    UUID uuid = new UUID(1, 2);
    roundTrip(UUID.class, uuid, uuid.toString());
    assertThat(Codec.utf8().decode(Codec.utf8().encode(""))).isEmpty();
    assertThat(Codec.bytes().decode("x".getBytes(UTF_8))).isEqualTo("x".getBytes(UTF_8));
  }

  private static <T> void roundTrip(Class<T> type, T value, String text) {
    Codec<T> codec = Codec.text(type);
    assertThat(codec.encode(value)).asString(UTF_8).isEqualTo(text);
    assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "+1", "01", "1.0", "2147483648"})
  void rejectsNonCanonicalNumbers(String text) {
    assertThatThrownBy(() -> Codec.text(Integer.class).decode(text.getBytes(UTF_8)))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("\"" + text + "\" is not");
  }

  @Test
  void rejectsMalformedText() {
    assertThatThrownBy(() -> Codec.utf8().decode(new byte[] {(byte) 0xc3}))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("invalid UTF-8");
    assertThatThrownBy(() -> Codec.utf8().encode("\ud800")).isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> Codec.text(TimeUnit.class).decode("WEEKS".getBytes(UTF_8)))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> Codec.text(Thread.class)).isInstanceOf(IllegalArgumentException.class);
  }
}
