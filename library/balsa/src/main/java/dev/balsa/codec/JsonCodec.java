package dev.balsa.codec;

import dev.balsa.Codec;
import dev.balsa.CodecException;
import dev.balsa.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * JSON by the shape of a Java type.
 *
 * <p>Nesting is limited to 500 levels and a number to 1,000 digits, in both cases before memory is
 * spent on more.
 */
public final class JsonCodec<T> implements Codec<T> {
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /**
   * Jackson looks at four bytes for the encoding if there are so many. Shorter texts take a way on
   * which the compiler of Java 25 now and then leaves out the look at their length.
   */
  private static final int ENCODING_BYTES = 4;

  private final JsonShape shape;

  private JsonCodec(JsonShape shape) {
    this.shape = shape;
  }

  /**
   * JSON for a class, or for a type with parameters such as {@code Map<String, Long>}.
   *
   * @param type must be what {@code T} stands for
   */
  public static <T> JsonCodec<T> of(Type type) {
    return new JsonCodec<>(JsonShapes.of(type));
  }

  @Override
  public Bytes encode(T value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(64);
    try (JsonGenerator generator = JSON.createGenerator(ObjectWriteContext.empty(), out)) {
      shape.write(generator, value);
    } catch (JsonMismatch e) {
      throw new CodecException("cannot write " + e.where() + " as JSON: " + e.what(), e.getCause());
    } catch (StreamConstraintsException e) {
      throw new CodecException(
          "cannot write this as JSON: " + e.getOriginalMessage() + " (does it contain itself?)", e);
    } catch (JacksonException e) {
      throw new CodecException("cannot write this as JSON: " + e.getOriginalMessage(), e);
    }
    return Bytes.wrap(out.toByteArray());
  }

  @Override
  public T decode(Bytes bytes) {
    Bytes text = bytes.length() < ENCODING_BYTES ? padded(bytes) : bytes;
    JsonParser parser =
        JSON.createParser(
            ObjectReadContext.empty(), text.sharedArray(), text.sharedOffset(), text.length());
    try (parser) {
      if (parser.nextToken() == null) {
        throw new JsonMismatch("expected " + shape.name() + ", found nothing");
      }
      Object value = shape.read(parser);
      JsonToken after = parser.nextToken();
      if (after != null) {
        throw new JsonMismatch("expected the end, found " + JsonShape.found(parser));
      }
      return typed(value);
    } catch (JsonMismatch e) {
      throw bad(parser.currentTokenLocation(), e.where(), e.what(), e);
    } catch (JacksonException e) {
      throw bad(e.getLocation(), "", e.getOriginalMessage(), e);
    } catch (NumberFormatException e) {
      throw bad(parser.currentTokenLocation(), "", String.valueOf(e.getMessage()), e);
    }
  }

  private static Bytes padded(Bytes bytes) {
    byte[] text = Arrays.copyOf(bytes.toArray(), ENCODING_BYTES);
    Arrays.fill(text, bytes.length(), ENCODING_BYTES, (byte) ' ');
    return Bytes.wrap(text);
  }

  @SuppressWarnings("unchecked") // The shape was made from the type, and reads nothing else.
  private T typed(Object value) {
    return (T) value;
  }

  private static CodecException bad(
      @Nullable TokenStreamLocation location, String where, String what, Throwable cause) {
    String position =
        location == null
            ? ""
            : ", line " + location.getLineNr() + " column " + location.getColumnNr();
    return new CodecException(
        "bad JSON" + (where.isEmpty() ? "" : " at " + where) + position + ": " + what, cause);
  }
}
