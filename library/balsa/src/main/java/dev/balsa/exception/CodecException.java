package dev.balsa.exception;

import dev.balsa.DistributedMachine;
import org.jspecify.annotations.Nullable;

/**
 * A value cannot be turned into bytes, or bytes are not the value they should be. Nothing was
 * written, unless the value is the result of {@link DistributedMachine#apply}.
 */
public final class CodecException extends BalsaException {
  private static final long serialVersionUID = 1;

  /** Names the fault and its place. */
  public CodecException(String message) {
    this(message, null);
  }

  /** Names the fault, its place and its cause. */
  public CodecException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** The same complaint with the key it is about. */
  public CodecException at(String key) {
    return new CodecException("key " + key + ": " + getMessage(), this);
  }
}
