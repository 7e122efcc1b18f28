package dev.balsa.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import kotlin.Metadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A member must not receive a Kotlin command that its version cannot decode. */
class KotlinSchemaTest {
  @Metadata
  abstract static sealed class Old {
    @Metadata
    static final class Add extends Old {
      long amount;
    }
  }

  @Metadata
  abstract static sealed class New {
    @Metadata
    static final class Add extends New {}

    @Metadata
    static final class Reset extends New {}
  }

  @Test
  void theSubclassesOfASealedClassAreKnown() {
    assertThat(mismatch(New.class, "{\"Reset\":{}}")).isNull();
    assertThat(mismatch(Old.class, "{\"Reset\":{}}")).isEqualTo("unknown class at /Reset");
  }

  /** A data class with default values has a constructor without parameters, but is no bean. */
  @Test
  void aMissingPropertyIsNotAssumedToBeOptional() {
    assertThat(mismatch(Old.class, "{\"Add\":{}}")).startsWith("a changed type");
  }

  @Metadata
  abstract static sealed class Before {}

  @Metadata
  static final class Deposit extends Before {
    @Nullable Deposit next;
  }

  @Metadata
  abstract static sealed class After {}

  @Metadata
  @JsonTypeName("Deposit")
  static final class Credit extends After {
    @Nullable Credit next;
  }

  @Test
  void aRenamedClassKeepsItsEncodingAndSchema() {
    assertThat(Codec.json(After.class).encode(new Credit()))
        .isEqualTo(Codec.json(Before.class).encode(new Deposit()));
    assertThat(CommandSchemas.of(After.class).encoded())
        .isEqualTo(CommandSchemas.of(Before.class).encoded());
  }

  private static @Nullable String mismatch(Class<?> receiver, String json) {
    return CommandSchemas.of(receiver).mismatch(Bytes.utf8(json), CommandSchemas.of(New.class));
  }
}
