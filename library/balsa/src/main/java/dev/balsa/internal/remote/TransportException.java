package dev.balsa.internal.remote;

import org.jspecify.annotations.Nullable;

/** Signals that a call of a {@link ClientTransport} ended without a response from the store. */
public final class TransportException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What is known about the call. */
  public enum Kind {
    /**
     * The request did not take effect and never will: it was not sent, or the server rejected it
     * before proposing it, for example because it has no leader.
     */
    NOT_SENT,
    /** Like {@link #NOT_SENT}, because the server has too many requests or sessions. */
    OVERLOADED,
    /** The request may have taken effect, or may take effect later. */
    UNKNOWN,
    /**
     * The server does not have the service, or the cluster does not support the machine command.
     * The request had no effect.
     */
    UNIMPLEMENTED,
    /**
     * The response came from a cluster with another ID, so the outcome is unknown. The transport
     * has adopted the new ID, and ends its watch stream with this kind too.
     */
    CLUSTER_CHANGED
  }

  private final Kind kind;

  /** Creates an exception whose message names the endpoint and the cause, but no outcome. */
  public TransportException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
