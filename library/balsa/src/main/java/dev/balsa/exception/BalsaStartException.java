package dev.balsa.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a member cannot start or a client cannot connect. Also reports that a running member
 * or a client has stopped for a reason that would prevent it from starting. The message says what
 * to do next.
 */
public final class BalsaStartException extends BalsaException {
  private static final long serialVersionUID = 1;

  /** The reason that a member cannot start or a client cannot connect. */
  public enum Kind {
    /** Another socket is bound to the member's address. */
    ADDRESS_IN_USE,
    /** The member's address cannot be resolved or bound for another reason. */
    ADDRESS_UNUSABLE,
    /** A running member has locked the data directory. */
    DIRECTORY_LOCKED,
    /**
     * The data directory belongs to another cluster or another member, or a client's endpoints
     * belong to different clusters.
     */
    IDENTITY_MISMATCH,
    /**
     * The member list does not match the cluster's membership. The list only provides addresses; it
     * cannot add or remove members.
     */
    MEMBERSHIP_MISMATCH,
    /** The data directory was deleted, renamed or unmounted while the member was running. */
    DIRECTORY_MISSING,
    /**
     * The data directory may never be used in its cluster again, because it lacks data that the
     * member had acknowledged, or the member was replaced.
     */
    FENCED,
    /** The data directory is corrupt. */
    CORRUPT,
    /** This version of Balsa is too old for the cluster level or the data, which is intact. */
    UNSUPPORTED_FORMAT,
    /** The data directory cannot be created, read or written. */
    DIRECTORY_UNUSABLE,
    /**
     * The member would accept unauthenticated connections from other hosts, or a client with TLS
     * has an {@code http} endpoint.
     */
    TLS_REQUIRED,
    /** A certificate, key or CA is missing or invalid, or most TLS handshakes of a client fail. */
    INVALID_CERTIFICATES,
    /** The starting thread was interrupted. Its interrupt status remains set. */
    INTERRUPTED,
    /** A library such as Netty or grpc-java is missing, or its version is not supported. */
    INCOMPATIBLE_DEPENDENCY,
    /** A client reached no member that can serve it within the request timeout. */
    UNREACHABLE,
    /** The cluster rejected a client's password, or requires a login. */
    LOGIN_FAILED,
    /** A client requires exactly-once writes, but the cluster is etcd. */
    EXACTLY_ONCE_UNSUPPORTED,
    /** A client has found out that its endpoint is {@code etcd grpc-proxy}, and has stopped. */
    UNSUPPORTED_PROXY
  }

  private final Kind kind;

  /**
   * Creates an exception.
   *
   * @param kind the reason
   * @param message the detail message
   * @param cause the cause, or null
   */
  public BalsaStartException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** {@return the reason that the member cannot start} */
  public Kind kind() {
    return kind;
  }
}
