package dev.balsa.node;

import dev.balsa.node.sessions.ClientSession;

/**
 * The failure of a proposal or a read. The subtype says whether the operation certainly did not
 * happen or may have happened.
 */
public abstract sealed class RequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private RequestException(String message) {
    super(message, null, false, false);
  }

  /** The operation did not happen and never will; it is safe to try again. */
  public static final class NotDone extends RequestException {
    private static final long serialVersionUID = 1;

    /** The reasons a request is not done. */
    public enum Reason {
      /** There is no leader, or the leader lost its office before it appended the command. */
      NO_LEADER,
      /** Another leader's entry replaced it in the log. */
      LOST,
      /** Too many requests are waiting already. */
      OVERLOADED,
      /** The disks of too many members are full. Writes succeed again when there is room. */
      NO_SPACE,
      /** The command is larger than the limit. */
      TOO_LARGE,
      /** The client session had expired; see {@link ClientSession}. */
      SESSION_EXPIRED,
      /** Only the leader does this, and this member does not lead; the message names the leader. */
      NOT_LEADER,
      /** The leader refuses this at present; the message has the reason. */
      REFUSED,
      /** The program of another member does not know the command yet; the message names it. */
      OLDER_MEMBER,
      /** The node stopped before it passed the request on. */
      STOPPED
    }

    private final Reason reason;

    /** Creates one. */
    public NotDone(Reason reason, String message) {
      super(message);
      this.reason = reason;
    }

    /** The reason. */
    public Reason reason() {
      return reason;
    }
  }

  /** The operation may or may not have happened; only reading the state can tell. */
  public static final class Unknown extends RequestException {
    private static final long serialVersionUID = 1;

    /** Creates one. */
    public Unknown(String message) {
      super(message);
    }
  }
}
