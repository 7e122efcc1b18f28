package dev.balsa.internal.machine;

import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.MachineException;
import dev.balsa.log.AsyncLogger;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the outcomes of commands. A failure becomes a marker for which {@link #decode} throws, on
 * the caller's thread. Markers omit exception messages, which may differ between members, because
 * the members compare hashes of their results.
 */
public final class ResultCodec<R> {
  private static final System.Logger LOG = AsyncLogger.of(ResultCodec.class);

  // No value is encoded as one of these: the JSON codec never writes null, and raw bytes are
  // tagged.
  private static final Bytes NULL = Bytes.utf8("null");
  private static final Bytes EMPTY = Bytes.utf8("Optional.empty");
  private static final Bytes UNENCODABLE = Bytes.utf8("unencodable");

  /** Followed by the log index, a space and the class of the exception. */
  private static final Bytes THREW = Bytes.utf8("threw ");

  private static final Codec<byte[]> TAGGED =
      Codec.of(
          bytes ->
              new ByteWriter(1 + bytes.length)
                  .octet('=')
                  .raw(Bytes.wrap(bytes))
                  .written()
                  .toArray(),
          bytes -> Arrays.copyOfRange(bytes, 1, bytes.length));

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

  @SuppressWarnings("unchecked") // The machine returns the type that it declares.
  private static Codec<Object> values(Type type) {
    Codec<?> codec =
        type == byte[].class
            ? TAGGED
            : Codec.json(TypeToken.of(type == Void.class ? Object.class : type));
    return (Codec<Object>) codec;
  }

  /** Returns the outcome of a command for which the state machine threw an exception. */
  static Bytes failure(long index, Throwable thrown) {
    return Bytes.utf8(THREW.utf8() + index + " " + thrown.getClass().getName());
  }

  /** Encodes a result, or a marker if that fails: the command has already changed the state. */
  public Bytes encode(@Nullable R result) {
    if (result == null) {
      return NULL;
    }
    try {
      return isOptional
          ? ((Optional<?>) result).map(values::encode).map(Bytes::wrap).orElse(EMPTY)
          : Bytes.wrap(values.encode(result));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the state machine " + machine + " returned a result that cannot be encoded: " + e);
      return UNENCODABLE;
    }
  }

  /**
   * Returns the result of a command, or throws its failure.
   *
   * @param causes returns the exception that was thrown at a log index, or null
   */
  @SuppressWarnings({"unchecked", "NullAway"}) // Returns what the machine returned as an R.
  R decode(Bytes bytes, LongFunction<@Nullable Throwable> causes) {
    if (bytes.length() > THREW.length() && bytes.slice(0, THREW.length()).equals(THREW)) {
      String[] words = bytes.utf8().split(" ", 3);
      Throwable cause = causes.apply(Long.parseLong(words[1]));
      throw new MachineException(
          cause == null
              ? "the state machine %s threw %s; see entry %s in a member's log output"
                  .formatted(machine, words[2], words[1])
              : "the state machine %s threw %s".formatted(machine, cause),
          cause);
    }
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
      return isOptional ? (R) Optional.empty() : null;
    }
    try {
      Object value = values.decode(bytes.toArray());
      return (R) (isOptional ? Optional.of(value) : value);
    } catch (CodecException e) {
      throw new CodecException(
          "the state machine "
              + machine
              + " applied the command, but its result cannot be decoded; do not repeat the"
              + " command: "
              + e.getMessage(),
          e);
    }
  }
}
