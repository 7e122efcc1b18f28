package dev.balsa.codec;

import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import java.util.function.Function;
import tools.jackson.databind.json.JsonMapper;

/**
 * Turns values into the bytes that are replicated, and back. Replaceable: a structure stores
 * exactly the bytes of its codec, so that other programs and command-line tools can read them.
 *
 * <p>The same value must always become the same bytes on every member of the cluster that may write
 * it, and {@code decode(encode(value))} must equal the value. Implementations must be safe for use
 * by many threads.
 *
 * @param <T> the type of the values; never null
 */
public interface Codec<T> {
  /**
   * Encodes a value.
   *
   * @throws CodecException if the value cannot be written
   */
  Bytes encode(T value);

  /**
   * Decodes a value. Every client of the cluster may have written the bytes, so this must refuse
   * bytes that it does not understand.
   *
   * @throws CodecException if the bytes are no such value, naming the fault and its place
   */
  T decode(Bytes bytes);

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
   *       annotations such as {@code @JsonProperty} apply, except those for polymorphic types.
   *   <li>A value of a sealed interface is wrapped in the simple name of its class: {@code
   *       {"Deposit":{"account":"ann","cents":500}}}.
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
   * <p>Nesting is limited to 500 levels, a number to 1,000 digits, and a property name to 50,000
   * characters. {@link #encode} rejects a value that {@link #decode} could not read back.
   *
   * @throws IllegalArgumentException if the type, or a type that it contains, is not supported or
   *     is in a module that does not open its package to {@code dev.balsa}
   */
  static <T> Codec<T> json(Class<T> type) {
    return JsonCodec.of(type);
  }

  /**
   * Returns a JSON codec that uses the application's Jackson mapper as it is configured.
   *
   * <p>The mapper must write the same value as the same bytes on every member, so it must order any
   * hash maps and hash sets. It must not enable default typing, because any client of the cluster
   * may have written its input. {@link #encode} rejects null, and a value that the mapper could not
   * read back.
   */
  static <T> Codec<T> json(JsonMapper mapper, Class<T> type) {
    return JsonCodec.of(mapper, type);
  }

  /** Text as UTF-8, without quotes. Text that is not well-formed is refused in both directions. */
  static Codec<String> utf8() {
    return TextCodec.UTF_8;
  }

  /**
   * Short values as plain text, fit for keys: {@link String}, {@link Integer}, {@link Long}, {@link
   * java.util.UUID} and enums. Keys are ordered as text, so that {@code 10} comes before {@code 9}.
   *
   * @throws IllegalArgumentException if the type is none of these
   */
  static <T> Codec<T> text(Class<T> type) {
    return TextCodec.of(type);
  }

  /** Bytes as they are. */
  static Codec<Bytes> bytes() {
    return of(Function.identity(), Function.identity());
  }

  /**
   * A codec made of two functions, which must keep the promises of {@link #encode} and {@link
   * #decode}.
   */
  static <T> Codec<T> of(Function<T, Bytes> encode, Function<Bytes, T> decode) {
    return new Codec<>() {
      @Override
      public Bytes encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(Bytes bytes) {
        return decode.apply(bytes);
      }
    };
  }
}
