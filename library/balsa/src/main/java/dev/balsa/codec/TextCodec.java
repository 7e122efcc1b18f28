package dev.balsa.codec;

import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Function;

/** Codecs that encode a value as plain text. */
final class TextCodec {
  static final Codec<String> UTF_8 = Codec.of(TextCodec::encodeUtf8, TextCodec::decodeUtf8);

  private TextCodec() {}

  static <T> Codec<T> of(Class<T> type) {
    @SuppressWarnings("unchecked") // The type of long.class is already Class<Long>.
    Class<T> boxed = (Class<T>) MethodType.methodType(type).wrap().returnType();
    return through(boxed, parser(boxed));
  }

  private static Function<String, ?> parser(Class<?> type) {
    if (type == String.class) {
      return text -> text;
    }
    if (type == Integer.class) {
      return Integer::valueOf;
    }
    if (type == Long.class) {
      return Long::valueOf;
    }
    if (type == UUID.class) {
      return UUID::fromString;
    }
    if (type.isEnum()) {
      return text -> constant(type, text);
    }
    throw new IllegalArgumentException(
        "no text codec for "
            + type.getName()
            + ": only String, Integer, Long, UUID and enums are supported; write a Codec "
            + "for other types");
  }

  private static <T> Codec<T> through(Class<T> type, Function<String, ?> parser) {
    return Codec.of(
        value -> encodeUtf8(text(type.cast(value))),
        bytes -> {
          String text = decodeUtf8(bytes);
          T value;
          try {
            value = type.cast(parser.apply(text));
          } catch (IllegalArgumentException e) {
            throw new CodecException("\"" + text + "\" is not a " + type.getSimpleName(), e);
          }
          // "+1" and "01" parse, but they are different keys from the canonical "1".
          if (!text(value).equals(text)) {
            throw new CodecException(
                "\""
                    + text
                    + "\" is not a canonical "
                    + type.getSimpleName()
                    + "; expected "
                    + value);
          }
          return value;
        });
  }

  private static String text(Object value) {
    return value instanceof Enum<?> constant ? constant.name() : value.toString();
  }

  private static Object constant(Class<?> type, String text) {
    for (Object constant : type.getEnumConstants()) {
      if (((Enum<?>) constant).name().equals(text)) {
        return constant;
      }
    }
    throw new IllegalArgumentException("no constant " + text);
  }

  private static byte[] encodeUtf8(String text) {
    try {
      ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      byte[] bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return bytes;
    } catch (CharacterCodingException e) {
      throw new CodecException("cannot encode text as UTF-8: it contains an unpaired surrogate", e);
    }
  }

  private static String decodeUtf8(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new CodecException("invalid UTF-8: " + Bytes.wrap(bytes), e);
    }
  }
}
