package dev.balsa.node;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a proposal or read failed. The subtype indicates whether the operation definitely
 * did not take effect or may have taken effect.
 */
public abstract sealed class RequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private RequestException(String message) {
    super(message, null, false, false);
  }

  /** The operation did not take effect and never will, so it is safe to retry. */
  public static final class NotDone extends RequestException {
    private static final long serialVersionUID = 1;

    /** The reasons a request is not done. */
    public enum Reason {
      /**
       * No leader served the request in time: there is none, it stepped down or stalled before it
       * appended the command, it is too new for a membership change, or this member is behind or is
       * repairing its state. Another member may be able to serve the request.
       */
      NO_LEADER,
      /** Another leader's entry replaced it in the log. */
      LOST,
      /** Too many requests are pending. */
      OVERLOADED,
      /** The disks of too many members are full. Writes succeed again once space is freed. */
      NO_SPACE,
      /** The command is larger than the limit. */
      TOO_LARGE,
      /** The client session has expired; see {@code ClientSession}. */
      SESSION_EXPIRED,
      /**
       * The operation requires the leader, and this member is not the leader. The message
       * identifies the leader.
       */
      NOT_LEADER,
      /** The disk of this member is full, but a majority has space. Clients should use another. */
      MEMBER_DISK_FULL,
      /** The leader rejected the operation for now. The message gives the reason. */
      REJECTED,
      /**
       * The command is above the cluster's level, or another member runs an older version that does
       * not support it. The message identifies the level or the member.
       */
      OLDER_MEMBER,
      /** The node stopped before it forwarded the request. */
      STOPPED
    }

    /**
     * What kept the leader from making a membership change. The order is part of the wire format.
     */
    public enum Obstacle {
      /** No majority of the new voters is reachable. */
      QUORUM_LOSS,
      /** A single copy of the data would remain. */
      SINGLE_COPY,
      /** The change would have to wait for a voter that another change has added. */
      VOTER_NOT_STARTED,
      /** The learner to promote has not caught up. */
      LEARNER_BEHIND,
      /** The leader is to be removed, and no other voter has taken over. */
      NO_SUCCESSOR;

      /** Returns whether the obstacle often disappears within an election timeout. */
      public boolean mayPass() {
        return this != QUORUM_LOSS && this != SINGLE_COPY;
      }
    }

    private final Reason reason;
    private final @Nullable Obstacle obstacle;

    /** Creates an exception with the given reason and message. */
    public NotDone(Reason reason, String message) {
      super(message);
      this.reason = reason;
      this.obstacle = null;
    }

    /** Creates an exception for a membership change that the leader has rejected. */
    public NotDone(Obstacle obstacle, String message) {
      super(message);
      this.reason = Reason.REJECTED;
      this.obstacle = obstacle;
    }

    /**
     * Returns the obstacle if one has caused the rejection of a membership change, or else null.
     */
    public @Nullable Obstacle obstacle() {
      return obstacle;
    }

    /** Returns the reason that the request was not done. */
    public Reason reason() {
      return reason;
    }
  }

  /** The operation may or may not have taken effect. Read the state to find out. */
  public static final class Unknown extends RequestException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with the given message. */
    public Unknown(String message) {
      super(message);
    }
  }
}
