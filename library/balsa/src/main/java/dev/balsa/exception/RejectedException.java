package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/** Thrown when a request did not take effect and never will. */
public final class RejectedException extends RequestFailedException {
  private static final long serialVersionUID = 1;

  /** The reason for a rejection. */
  public enum Reason {
    /** The cluster has no leader or cannot be reached. Retry later. */
    UNAVAILABLE,
    /** Too many requests are pending. Retry later. */
    OVERLOADED,
    /** Concurrent writes to the same keys won until the request timeout expired. Retry later. */
    CONFLICT,
    /** The store has reached its quota, or the disks are full. Retry after freeing space. */
    NO_SPACE,
    /** The request or its response exceeds a size limit. */
    TOO_LARGE,
    /** The revision to read has been compacted. Read the current revision instead. */
    COMPACTED,
    /** The current state does not allow the request. The message gives the reason. */
    FAILED_PRECONDITION,
    /** The client's credentials are invalid or do not permit the request. */
    PERMISSION_DENIED,
    /** The server, or the application version of a member, does not support the request. */
    UNSUPPORTED,
    /** The thread was interrupted during a read or before a write. It remains interrupted. */
    INTERRUPTED,
    /** The member or client is closed, or has stopped after a failure. */
    CLOSED
  }

  private final Reason reason;

  /**
   * Creates an exception without a cause.
   *
   * @param reason the reason for the rejection
   * @param message the detail message
   */
  public RejectedException(Reason reason, String message) {
    this(reason, message, null);
  }

  /**
   * Creates an exception.
   *
   * @param reason the reason for the rejection
   * @param message the detail message
   * @param cause the cause, or null
   */
  public RejectedException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** {@return the reason for the rejection} */
  public Reason reason() {
    return reason;
  }
}
