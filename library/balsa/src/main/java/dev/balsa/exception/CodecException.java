package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a value cannot be encoded or decoded. A write whose argument cannot be encoded has no
 * effect. Nor has a call that cannot decode the value that it would replace or remove. If the
 * result of a state machine's command cannot be decoded, the command has taken effect.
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
