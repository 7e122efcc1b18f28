package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request to the cluster fails. The subclass indicates whether the request may have
 * taken effect.
 */
public abstract sealed class RequestFailedException extends BalsaException
    permits RejectedException, UnknownOutcomeException {
  private static final long serialVersionUID = 1;

  RequestFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
