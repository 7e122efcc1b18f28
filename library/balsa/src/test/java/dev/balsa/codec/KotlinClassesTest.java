package dev.balsa.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.CodecException;
import java.util.List;
import kotlin.Metadata;
import kotlin.Pair;
import kotlin.Unit;
import kotlin.collections.IndexedValue;
import org.junit.jupiter.api.Test;

/** Uses the data classes and objects of Kotlin's standard library, as its compiler emits them. */
class KotlinClassesTest {
  private final Codec<IndexedValue<String>> indexed =
      Codec.json(new TypeToken<IndexedValue<String>>() {});

  @Test
  void aDataClassIsReadThroughItsConstructor() {
    var pairs = Codec.json(new TypeToken<List<Pair<String, String>>>() {});

    assertRoundTrip(pairs, List.of(new Pair<>("a", "b")), "[{\"first\":\"a\",\"second\":\"b\"}]");
  }

  @Test
  void aNullPropertyIsOmitted() {
    assertRoundTrip(indexed, new IndexedValue<>(3, null), "{\"index\":3}");
  }

  @Test
  void aPrimitivePropertyIsRequired() {
    assertThatThrownBy(() -> indexed.decode("{\"value\":\"a\"}".getBytes(UTF_8)))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("index");
  }

  @Test
  void anObjectRemainsASingleton() {
    assertRoundTrip(Codec.json(Unit.class), Unit.INSTANCE, "{}");
  }

  /** The standard library has no suitable sealed class. */
  @Metadata
  abstract static sealed class Command {}

  @Metadata
  static final class Reset extends Command {
    public static final Reset INSTANCE = new Reset();

    private Reset() {}
  }

  @Test
  void aSealedClassIsWrittenLikeASealedInterface() {
    assertRoundTrip(Codec.json(Command.class), Reset.INSTANCE, "{\"Reset\":{}}");
  }

  private static <T> void assertRoundTrip(Codec<T> codec, T value, String json) {
    assertThat(codec.encode(value)).asString(UTF_8).isEqualTo(json);
    assertThat(codec.decode(json.getBytes(UTF_8))).isEqualTo(value);
  }
}
