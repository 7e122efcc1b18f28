package dev.balsa.codec;

import dev.balsa.exception.CodecException;
import java.util.Objects;

/**
 * Converts values to bytes and back. A data structure stores exactly these bytes, so other
 * applications and tools such as {@code etcdctl} can read them.
 *
 * {@snippet :
 * record Order(String item, int count) {}
 * DistributedMap<Long, Order> orders =
 *     balsa.map("orders", Codec.text(Long.class), Codec.json(Order.class));
 * orders.put(42L, new Order("nail", 3));
 * }
 *
 * <p>Equal values must be encoded as equal bytes in every process, and {@code
 * decode(encode(value))} must equal the value. Implementations must be thread-safe.
 *
 * <p>Applications may implement this interface.
 *
 * @param <T> the type of the values, which are never null
 */
public interface Codec<T> {
  /**
   * Encodes a value.
   *
   * @param value the value
   * @return the bytes, which the codec must not modify afterward
   * @throws CodecException if the value cannot be encoded
   */
  byte[] encode(T value);

  /**
   * Decodes a value. Any client of the cluster may have written the bytes, so implementations must
   * validate them.
   *
   * @param bytes the bytes, which the codec may keep
   * @return the value
   * @throws CodecException if the bytes are not a valid encoding
   */
  T decode(byte[] bytes);

  /**
   * Returns a codec for compact, deterministic JSON.
   *
   * <p>The supported types are primitives and their wrappers, {@code String}, {@code BigInteger},
   * {@code BigDecimal}, {@code UUID}, {@code URI}, {@code Currency}, {@code Date}, the {@code
   * java.time} classes, enums, arrays ({@code byte[]} as Base64), collections, maps with scalar
   * keys, {@code Optional}, and records, beans and sealed interfaces of these types.
   *
   * <ul>
   *   <li>A record is written as its components, and a bean as its non-transient fields. Jackson
   *       annotations such as {@code @JsonProperty} apply, except {@code @JsonTypeInfo} and
   *       {@code @JsonSubTypes}.
   *   <li>A value of a sealed interface is wrapped in the simple name of its class: {@code
   *       {"Deposit":{"account":"ann","cents":500}}}. {@code @JsonTypeName} on the class replaces
   *       that name.
   *   <li>A Kotlin data class is treated like a record, a sealed class like a sealed interface, and
   *       an {@code object} remains a singleton. A nullable constructor property is omitted if it
   *       is null, and is null if it is missing. Default values do not apply.
   *   <li>Fields and elements may be null, but the value itself may not. An empty {@code Optional}
   *       field is omitted.
   *   <li>Unknown and duplicate properties are rejected. So is a missing record component, unless
   *       it is an {@code Optional}. A missing bean field keeps its initial value.
   *   <li>A {@link java.util.SequencedMap} or {@link java.util.SequencedSet} keeps its order. Other
   *       maps are sorted by key, and other sets by the JSON of their elements.
   *   <li>Where the declared type is {@code Object}, integers are read as {@code Long} (or {@code
   *       BigInteger} if necessary) and other numbers as {@code Double}.
   * </ul>
   *
   * <p>Nesting is limited to 500 levels, and a number to 1,000 digits. {@link #encode} rejects a
   * value that {@link #decode} could not read back.
   *
   * @param <T> the type of the values
   * @param type the class of the values
   * @return the codec
   * @throws IllegalArgumentException if the type, or a type that it contains, is not supported or
   *     is in a module that does not open its package to {@code dev.balsa}
   */
  static <T> Codec<T> json(Class<T> type) {
    return JsonCodec.of(type);
  }

  /**
   * Returns a JSON codec for a generic type, with the rules of {@link #json(Class)}.
   *
   * @param <T> the type of the values
   * @param type a token such as {@code new TypeToken<List<Order>>() {}}
   * @return the codec
   * @throws IllegalArgumentException if the type is not supported or contains a type variable
   */
  static <T> Codec<T> json(TypeToken<T> type) {
    return JsonCodec.of(type.type());
  }

  /** {@return a codec that stores strings as UTF-8 without quotes, and rejects malformed text} */
  static Codec<String> utf8() {
    return TextCodec.UTF_8;
  }

  /**
   * Returns a codec that stores values as plain text, which suits map keys and set elements. Keys
   * are sorted as text, so {@code 10} precedes {@code 9}.
   *
   * @param <T> the type of the values
   * @param type {@link String}, {@link Integer}, {@link Long}, {@link java.util.UUID} or an enum
   * @return the codec
   * @throws IllegalArgumentException if the type is not one of these
   */
  static <T> Codec<T> text(Class<T> type) {
    return TextCodec.of(type);
  }

  /** {@return a codec that stores a copy of a byte array unchanged} */
  static Codec<byte[]> bytes() {
    return of(byte[]::clone, bytes -> bytes);
  }

  /**
   * Returns a codec that consists of two functions, such as {@code mapper::writeValueAsBytes} and
   * {@code bytes -> mapper.readValue(bytes, Order.class)} for a mapper of any Jackson version. The
   * codec wraps their exceptions in a {@link CodecException}.
   *
   * @param <T> the type of the values
   * @param encode implements {@link #encode}
   * @param decode implements {@link #decode}
   * @return the codec
   */
  static <T> Codec<T> of(Conversion<T, byte[]> encode, Conversion<byte[], T> decode) {
    Objects.requireNonNull(encode, "encode");
    Objects.requireNonNull(decode, "decode");
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return convert(encode, value, "cannot encode the value: ");
      }

      @Override
      public T decode(byte[] bytes) {
        return convert(decode, bytes, "cannot decode the value: ");
      }
    };
  }

  private static <A, B> B convert(Conversion<A, B> conversion, A input, String problem) {
    try {
      return Objects.requireNonNull(conversion.apply(input), "the result is null");
    } catch (CodecException e) {
      throw e;
    } catch (Exception e) {
      throw new CodecException(problem + e, e);
    }
  }

  /**
   * One direction of a codec; see {@link Codec#of}. Implementations must be thread-safe.
   *
   * <p>Applications may implement this interface.
   *
   * @param <A> the type of the input
   * @param <B> the type of the result
   */
  @FunctionalInterface
  interface Conversion<A, B> {
    /**
     * Converts a value to bytes, or bytes to a value.
     *
     * @param input the value or the bytes
     * @return the result, which must not be null
     * @throws Exception if the input cannot be converted
     */
    B apply(A input) throws Exception;
  }
}
