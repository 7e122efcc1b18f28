package dev.balsa.exception;

import dev.balsa.Balsa;
import org.jspecify.annotations.Nullable;

/**
 * A member could not be started, or not go on for a reason that would stop its start as well. It
 * holds nothing any more: no file, no address, no thread.
 */
public final class BalsaStartException extends BalsaException {
  private static final long serialVersionUID = 1;

  /** The reason. */
  public enum Kind {
    /** Something listens on the member's address already. */
    ADDRESS_BUSY,
    /** The member's address cannot be listened on for another reason. */
    ADDRESS_UNUSABLE,
    /** A living process uses the data directory. */
    DIRECTORY_LOCKED,
    /** The data directory belongs to another cluster or another member. */
    WRONG_IDENTITY,
    /**
     * The list names other members than the cluster has. It only gives addresses; {@link
     * Balsa#changeMembers} changes the members.
     */
    OTHER_MEMBERS,
    /** The data directory of a running member is not where it was any more. */
    DIRECTORY_GONE,
    /** The data directory is permanently fenced; see docs/server/identity.md. */
    RETIRED,
    /** The data in the directory are damaged. */
    DAMAGED,
    /** Another version of Balsa wrote the data directory. No file was changed. */
    UNSUPPORTED_FORMAT,
    /** The data directory cannot be made, read or written. */
    DIRECTORY_UNUSABLE,
    /** Refuses to open a port to other machines without authentication. */
    INSECURE,
    /** The files of its certificates cannot be used. */
    CERTIFICATES_UNUSABLE,
    /** The thread that starts the member was interrupted. */
    INTERRUPTED,
    /** The program runs without Netty, or with a version that does not fit. */
    NETTY_UNUSABLE
  }

  private final Kind kind;

  public BalsaStartException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** The reason, for programs; the message has it for people, with the next step. */
  public Kind kind() {
    return kind;
  }
}
