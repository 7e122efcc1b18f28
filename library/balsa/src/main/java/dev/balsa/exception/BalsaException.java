package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/**
 * The root of the exceptions that Balsa throws. Incorrect use of the API is reported with the
 * standard exceptions instead, such as {@link IllegalArgumentException}.
 */
public abstract sealed class BalsaException extends RuntimeException
    permits RequestFailedException,
        LockLostException,
        HoldEndedException,
        CodecException,
        MachineException,
        BalsaStartException {
  private static final long serialVersionUID = 1;

  BalsaException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
