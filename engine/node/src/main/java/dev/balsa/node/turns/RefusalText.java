package dev.balsa.node.turns;

import dev.balsa.core.Effect;
import dev.balsa.core.HardState;
import dev.balsa.core.Refusal;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions for requests that were not done or whose outcome is unknown. */
public final class RefusalText {
  private RefusalText() {}

  /**
   * Returns the exception for a rejected command or read, or null if the request should be retried.
   */
  public static @Nullable NotDone ofCommandOrRead(Refusal refusal) {
    return switch (refusal) {
      case NOT_LEADER, LEADERSHIP_LOST, HANDING_OVER -> null;
      case LEASES_OFF ->
          refused(
              "leases are disabled on the leader (leaseDriftPermille is 0); use "
                  + "linearizable reads, or set it on every member to that member's clock "
                  + "drift");
      case OVERLOADED ->
          new NotDone(Reason.OVERLOADED, "the leader has too many pending requests; retry later");
      case NO_SPACE ->
          new NotDone(
              Reason.NO_SPACE,
              "the disk of the leader or of a majority is full; free disk space (reads "
                  + "are still served)");
      case TOO_LARGE ->
          new NotDone(Reason.TOO_LARGE, "the command exceeds the leader's size limit");
      case UNREADABLE ->
          refused(
              "the leader cannot decode this command, because it runs a different "
                  + "version; upgrade all members, then retry");
      case NO_SUCH_TARGET,
          TARGET_SILENT,
          NOT_READY,
          CHANGE_IN_PROGRESS,
          NO_CHANGE,
          WOULD_LOSE_QUORUM ->
          throw new IllegalStateException("unexpected rejection of a command or read: " + refusal);
    };
  }

  /** Returns the exception for a rejected leadership transfer. */
  public static NotDone ofTransfer(Refusal refusal, long to, long self, long leader) {
    return switch (refusal) {
      case HANDING_OVER ->
          refused("a leadership transfer is already in progress; wait for it to complete");
      case NO_SUCH_TARGET ->
          refused(
              to == HardState.NONE
                  ? "there is no other voter to transfer leadership to"
                  : "member " + to + " is not one of the other voters");
      case TARGET_SILENT ->
          refused(
              (to == HardState.NONE ? "every other voter" : "member " + to)
                  + " has been unresponsive for an election timeout; check that it is "
                  + "running and connected");
      default -> notLeading(self, leader);
    };
  }

  /** Returns the exception for a failed leadership transfer. */
  public static RequestException ofTransfer(Effect.Transferred effect, long self) {
    return switch (effect.outcome()) {
      case DONE -> throw new IllegalStateException("a successful transfer has no exception");
      case ANOTHER_LEADS ->
          refused("member " + effect.leader() + " was elected instead of the target");
      case TIMED_OUT ->
          new Unknown(
              "no new leader was seen within an election timeout; "
                  + (effect.leader() == self
                      ? "member " + self + " is accepting proposals again"
                      : "no leader is currently known")
                  + ", and the target may still become leader");
    };
  }

  /** Returns the exception for a rejected membership change. */
  public static NotDone ofChange(Refusal refusal, long self, long leader) {
    return switch (refusal) {
      case NOT_READY -> refused("the leader has not yet committed an entry in its term; retry");
      case CHANGE_IN_PROGRESS -> refused("another membership change is in progress; retry later");
      case WOULD_LOSE_QUORUM ->
          new NotDone(
              NotDone.Risk.QUORUM_LOSS,
              "no majority of the new voters has responded within an election timeout; "
                  + "start the unresponsive members first, or remove them in the same change");
      case HANDING_OVER -> refused("a leadership transfer is in progress; retry on the new leader");
      case NO_SPACE ->
          refused("the disk of this member or of a majority is full; free disk space first");
      case TOO_LARGE ->
          refused(
              "the members and their addresses exceed commandBytesMax for one entry; "
                  + "shorten the addresses, or raise commandBytesMax on every member");
      case OVERLOADED -> refused("too many entries are waiting to be committed; retry later");
      default -> notLeading(self, leader);
    };
  }

  /** Returns the exception for a command or read that did not reach a leader in time. */
  public static NotDone noLeader(long timeoutMillis) {
    return new NotDone(
        Reason.NO_LEADER,
        "no leader accepted the request within "
            + timeoutMillis
            + " ms; check that a majority of the members is running and reachable from "
            + "this member");
  }

  /** Returns the exception for a command that timed out on the leader behind another write. */
  public static NotDone slowDisk(long timeoutMillis) {
    return new NotDone(
        Reason.OVERLOADED,
        "the leader's disk did not complete a write within "
            + timeoutMillis
            + " ms; check that disk, and retry later");
  }

  /** Returns the exception for a command to which the leader did not respond in time. */
  public static Unknown noAnswer(long timeoutMillis) {
    return new Unknown(
        "the leader did not acknowledge the command within "
            + timeoutMillis
            + " ms; read the state to check whether it was applied");
  }

  /** Returns the exception for a command on a follower whose disk is full. */
  public static NotDone ownDiskFull() {
    return new NotDone(
        Reason.NO_SPACE,
        "the disk of this member is full, so it cannot apply the command; free disk "
            + "space, or try another member");
  }

  /** Returns the exception for a leader-only request on a member that is not the leader. */
  public static NotDone notLeading(long self, long leader) {
    return new NotDone(
        Reason.NOT_LEADER,
        "member "
            + self
            + " is not the leader; "
            + (leader == HardState.NONE || leader == self
                ? "no leader is currently known"
                : "send the request to member " + leader + ", the current leader"));
  }

  /** Returns the exception for a request to a member that has not joined a cluster. */
  public static NotDone notAdded(long self) {
    return new NotDone(
        Reason.NOT_LEADER, "member " + self + " has not been added to a cluster yet");
  }

  /** Returns the exception for a request that is not currently possible. */
  public static NotDone refused(String why) {
    return new NotDone(Reason.REFUSED, why);
  }

  /** Returns the exception for a command whose leader was lost before it responded. */
  public static Unknown leaderLost(String why) {
    return new Unknown(why + "; read the state to check whether the command was applied");
  }

  /**
   * Returns the exception for a command that was awaiting the leader's response when the node
   * stopped.
   */
  public static Unknown stoppedBeforeAnswer(String why) {
    return new Unknown(why + " before the leader responded; read the state on another member");
  }

  /**
   * Returns the exception for a command that was appended but not yet applied when the node
   * stopped.
   */
  public static Unknown stoppedAfterAppend(String why) {
    return new Unknown(
        why
            + " before it applied the command; other members may still apply it, so read "
            + "the state there to check");
  }

  /** Returns the exception for a request that had no effect when the node stopped. */
  public static NotDone stopped(String why) {
    return new NotDone(Reason.STOPPED, why + "; try another member");
  }
}
