package dev.balsa.lab.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import dev.balsa.core.Bytes;
import dev.balsa.internal.json.SealedTypes;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * The JSON form of the core's records in a transcript. Digests cover this text, so it must not
 * change. Thread-safe.
 *
 * <p>A record is an object without the components that are 0, false, empty or null. A record with
 * one component is written as that component. A value of a sealed interface is wrapped in the name
 * of its record. {@link Bytes} are a string with one character from 0 to 255 per byte.
 *
 * <p>The input is untrusted. It can select only among the records that a sealed interface permits.
 */
final class RecordJson {
  private static final JsonMapper MAPPER =
      JsonMapper.builder(JsonFactory.builder().characterEscapes(new Escapes()).build())
          .annotationIntrospector(new SealedTypes())
          .addModule(SingleComponentRecords.module())
          .addModule(
              new SimpleModule("bytes")
                  .addSerializer(Bytes.class, new BytesSerializer())
                  .addDeserializer(Bytes.class, new BytesDeserializer()))
          .changeDefaultVisibility(visibility ->
              visibility
                  .withVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                  .withVisibility(PropertyAccessor.GETTER, Visibility.NONE)
                  .withVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE))
          .changeDefaultPropertyInclusion(
              inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_DEFAULT))
          .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
          .withConfigOverride(String.class, type -> type.setNullHandling(emptyIfMissing()))
          .withConfigOverride(
              Bytes.class,
              type ->
                  type.setNullHandling(emptyIfMissing())
                      .setIncludeAsProperty(JsonInclude.Value.ALL_NON_EMPTY))
          .withConfigOverride(List.class, type -> type.setNullHandling(emptyIfMissing()))
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .build();

  private RecordJson() {}

  private static JsonSetter.Value emptyIfMissing() {
    return JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY);
  }

  /** Returns the JSON of a value of the declared type. */
  static <T> String write(T value, Class<T> declared) {
    return MAPPER.writerFor(declared).writeValueAsString(value);
  }

  /**
   * Reads a value of the declared type.
   *
   * @throws IllegalArgumentException if the text is not exactly one such value
   */
  static <T> T read(String text, Class<T> declared) {
    try {
      return MAPPER.readValue(text, declared);
    } catch (JacksonException invalid) {
      // The records' constructors reject a missing component with a NullPointerException.
      boolean isMissing = invalid.getCause() instanceof NullPointerException;
      throw new IllegalArgumentException(
          isMissing ? "a required field is missing" : invalid.getOriginalMessage(), invalid);
    }
  }

  private static final class BytesSerializer extends ValueSerializer<Bytes> {
    @Override
    public void serialize(Bytes bytes, JsonGenerator generator, SerializationContext context) {
      generator.writeString(
          new String(bytes.sharedArray(), bytes.sharedOffset(), bytes.length(), ISO_8859_1));
    }

    @Override
    public boolean isEmpty(SerializationContext context, Bytes bytes) {
      return bytes.isEmpty();
    }
  }

  private static final class BytesDeserializer extends ValueDeserializer<Bytes> {
    @Override
    public Bytes deserialize(JsonParser parser, DeserializationContext context) {
      String text = context.readValue(parser, String.class);
      if (text.chars().anyMatch(each -> each > 0xff)) {
        return context.reportInputMismatch(this, "a character above 255 is not a byte");
      }
      return Bytes.wrap(text.getBytes(ISO_8859_1));
    }

    @Override
    public Bytes getEmptyValue(DeserializationContext context) {
      return Bytes.EMPTY;
    }
  }

  /** Escapes all control characters and surrogates, with four lowercase hexadecimal digits. */
  private static final class Escapes extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    private final int[] ascii = standardAsciiEscapesForJSON();

    Escapes() {
      for (int each = 0; each < ascii.length; each++) {
        ascii[each] = Character.isISOControl(each) ? ESCAPE_CUSTOM : ascii[each];
      }
      ascii['/'] = ESCAPE_NONE;
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return ascii;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int unit) {
      return Character.isISOControl(unit) || Character.isSurrogate((char) unit)
          ? new SerializedString("\\u" + HexFormat.of().toHexDigits((char) unit))
          : null;
    }
  }
}
