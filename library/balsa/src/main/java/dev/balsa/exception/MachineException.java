package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a state machine threw an exception while it applied a command. Any changes that it
 * made before the exception remain, on every member.
 *
 * <p>On a member, the cause is usually the original exception. A client learns only its class; the
 * members log its stack trace.
 */
public final class MachineException extends BalsaException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   * @param cause the exception that the state machine threw, or null if it is not available
   */
  public MachineException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
