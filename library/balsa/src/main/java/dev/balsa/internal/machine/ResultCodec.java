package dev.balsa.internal.machine;

import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.log.AsyncLogger;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the results of a state machine. Encoding never throws: the command has already changed
 * the state, and an exception would stop every member, again on every replay. A result that cannot
 * be encoded becomes a marker for which {@link #decode} throws, on the caller's thread.
 */
final class ResultCodec<R> implements Codec<R> {
  private static final System.Logger LOG = AsyncLogger.of(ResultCodec.class);

  // No value is encoded as one of these: the JSON codec never writes null, and raw bytes are
  // tagged.
  private static final Bytes NULL = Bytes.utf8("null");
  private static final Bytes EMPTY = Bytes.utf8("Optional.empty");

  /** Omits the cause, whose message may differ between members; they compare hashes of results. */
  private static final Bytes UNENCODABLE = Bytes.utf8("unencodable");

  private static final Codec<Bytes> TAGGED =
      Codec.of(
          bytes -> new ByteWriter(1 + bytes.length()).octet('=').raw(bytes).written().toArray(),
          bytes -> Bytes.wrap(bytes, 1, bytes.length - 1));

  private final String machine;
  private final boolean isOptional;
  private final Codec<Object> values;

  /**
   * Creates the codec for the result type of the named state machine.
   *
   * @throws IllegalArgumentException if the type is not supported
   */
  ResultCodec(String machine, Type type) {
    this.machine = machine;
    if (type instanceof ParameterizedType generic && generic.getRawType() == Optional.class) {
      this.isOptional = true;
      this.values = values(generic.getActualTypeArguments()[0]);
    } else {
      this.isOptional = false;
      this.values = values(type);
    }
  }

  @SuppressWarnings("unchecked") // The machine returns Bytes if it declares that type.
  private static Codec<Object> values(Type type) {
    return type == Bytes.class
        ? (Codec<Object>) (Codec<?>) TAGGED
        : (Codec<Object>) Codec.json(TypeToken.of(type == Void.class ? Object.class : type));
  }

  @Override
  public byte[] encode(@Nullable R result) {
    if (result == null) {
      return NULL.toArray();
    }
    try {
      return isOptional
          ? ((Optional<?>) result).map(values::encode).orElseGet(EMPTY::toArray)
          : values.encode(result);
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the state machine " + machine + " returned a result that cannot be encoded: " + e);
      return UNENCODABLE.toArray();
    }
  }

  @Override
  @SuppressWarnings({"unchecked", "NullAway"}) // Returns what the machine returned as an R.
  public R decode(byte[] encoded) {
    Bytes bytes = Bytes.wrap(encoded);
    if (bytes.equals(UNENCODABLE)) {
      throw new CodecException(
          "the state machine "
              + machine
              + " applied the command, but its result cannot be encoded; do not repeat the command."
              + " The member's log has the cause");
    }
    if (bytes.equals(NULL)) {
      return null;
    }
    if (bytes.equals(EMPTY)) {
      return (R) Optional.empty();
    }
    Object value = values.decode(encoded);
    return (R) (isOptional ? Optional.of(value) : value);
  }
}
