package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a value cannot be encoded or decoded. A write whose argument cannot be encoded has no
 * effect. If only the result of a write cannot be decoded, such as a previous value or the result
 * of a state machine's command, the write has taken effect.
 */
public final class CodecException extends BalsaException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception without a cause.
   *
   * @param message the detail message
   */
  public CodecException(String message) {
    this(message, null);
  }

  /**
   * Creates an exception.
   *
   * @param message the detail message
   * @param cause the cause, or null
   */
  public CodecException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
