package dev.balsa.node.turns;

import dev.balsa.core.Effect;
import dev.balsa.core.HardState;
import dev.balsa.core.Refusal;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import org.jspecify.annotations.Nullable;

/** The texts that clients get when their request was not done or its outcome is unknown. */
public final class RefusalText {
  /** Why a removal that would leave a single copy of the data is rejected. */
  public static final String SINGLE_COPY =
      "this removal would leave a single copy of the data, because the added members are not"
          + " running or have not caught up; start them and wait, or remove them first";

  private RefusalText() {}

  /** For a command or a read; null if it is sent again instead. */
  public static @Nullable NotDone ofCommandOrRead(Refusal refusal) {
    return switch (refusal) {
      case NOT_LEADER, LEADERSHIP_LOST, HANDING_OVER -> null;
      case LEASES_OFF ->
          refused(
              "the leader gives no leases, its leaseDriftPermille is 0; read linearizably, or set"
                  + " it on every member to the drift of its clock");
      case OVERLOADED ->
          new NotDone(
              Reason.OVERLOADED,
              "the leader has too much waiting already; try again a little later");
      case NO_SPACE ->
          new NotDone(
              Reason.NO_SPACE,
              "the disk of the leader or of a majority is full; free some space, reads go on");
      case TOO_LARGE ->
          new NotDone(Reason.TOO_LARGE, "the leader allows only smaller commands than this one");
      case UNREADABLE ->
          refused(
              "the leader cannot read this command, so it runs another version than this member;"
                  + " upgrade all members, then try again");
      case NO_SUCH_TARGET,
          TARGET_SILENT,
          NOT_READY,
          CHANGE_IN_PROGRESS,
          NO_CHANGE,
          WOULD_LOSE_QUORUM ->
          throw new IllegalStateException("no command and no read is refused with " + refusal);
    };
  }

  /** For a refused leadership transfer, to a certain member or to any. */
  public static NotDone ofTransfer(Refusal refusal, long to, long self, long leader) {
    return switch (refusal) {
      case HANDING_OVER -> refused("leadership is being handed over already; wait for the outcome");
      case NO_SUCH_TARGET ->
          refused(
              to == HardState.NONE
                  ? "there is not another voter that could lead"
                  : "member " + to + " is not another voter");
      case TARGET_SILENT ->
          refused(
              (to == HardState.NONE ? "every other voter" : "member " + to)
                  + " has been silent for an election timeout; is it up and connected?");
      default -> notLeading(self, leader);
    };
  }

  /** For a leadership transfer that failed. */
  public static RequestException ofTransfer(Effect.Transferred effect, long self) {
    return switch (effect.outcome()) {
      case DONE -> throw new IllegalStateException("a transfer that was done is no failure");
      case ANOTHER_LEADS ->
          refused("member " + effect.leader() + " was elected instead of the wanted one");
      case TIMED_OUT ->
          new Unknown(
              "no other member was known to lead within an election timeout; "
                  + (effect.leader() == self
                      ? "member " + self + " takes proposals again"
                      : "there is no leader known at the moment")
                  + ", and the wanted member may still take over");
    };
  }

  /** For a refused membership change. */
  public static NotDone ofChange(Refusal refusal, long self, long leader) {
    return switch (refusal) {
      case NOT_READY ->
          refused("the leader has not committed an entry of its term yet; try again at once");
      case CHANGE_IN_PROGRESS ->
          refused("another membership change is still going on; try again later");
      case WOULD_LOSE_QUORUM ->
          refused(
              "no majority of the new voters has answered within an election timeout; start the"
                  + " silent ones first, or remove them in the same change");
      case HANDING_OVER -> refused("leadership is being handed over; ask the next leader");
      case NO_SPACE ->
          refused("the disk of this member, or of a majority, is full; free some space first");
      case TOO_LARGE ->
          refused(
              "the members with their addresses need more bytes than commandBytesMax allows for one"
                  + " entry; shorten the addresses, or raise commandBytesMax on every member");
      case OVERLOADED -> refused("too much waits to be committed already; try again later");
      default -> notLeading(self, leader);
    };
  }

  /** For a command or a read that reached no leader in time. */
  public static NotDone noLeader(long timeoutMillis) {
    return new NotDone(
        Reason.NO_LEADER,
        "no leader took the request within "
            + timeoutMillis
            + " ms; is a majority of the members up and connected with this one?");
  }

  /** For a command that waited on the leader for another write. */
  public static NotDone slowDisk(long timeoutMillis) {
    return new NotDone(
        Reason.OVERLOADED,
        "the disk of the leader has not finished a write within "
            + timeoutMillis
            + " ms; try again later, and look at the disk of that member");
  }

  /** For a command that was sent to a leader, which has not answered in time. */
  public static Unknown noAnswer(long timeoutMillis) {
    return new Unknown(
        "the leader did not say whether it took the command within "
            + timeoutMillis
            + " ms; read the state to learn whether it was applied");
  }

  /** For a command on a follower whose disk is full. */
  public static NotDone ownDiskFull() {
    return new NotDone(
        Reason.NO_SPACE,
        "the disk of this member is full, so it may never learn the answer; free some space, or ask"
            + " another member");
  }

  /** For a request that only the leader can handle, on another member. */
  public static NotDone notLeading(long self, long leader) {
    return new NotDone(
        Reason.NOT_LEADER,
        "member "
            + self
            + " does not lead; "
            + (leader == HardState.NONE || leader == self
                ? "no leader is known at the moment"
                : "ask member " + leader + ", which does"));
  }

  /** For a request to a member that is in no cluster yet. */
  public static NotDone notAdded(long self) {
    return new NotDone(
        Reason.NOT_LEADER, "member " + self + " has not been added to a cluster yet");
  }

  /** For a request that is not possible at present. */
  public static NotDone refused(String why) {
    return new NotDone(Reason.REFUSED, why);
  }

  /** For a command whose leader was lost before it answered. */
  public static Unknown leaderLost(String why) {
    return new Unknown(why + "; read the state to learn whether the command was applied");
  }

  /** For a command that was sent to a leader, when the node stops before the answer. */
  public static Unknown stoppedBeforeAnswer(String why) {
    return new Unknown(why + " before the leader answered; read the state on another member");
  }

  /** For a command that was appended, when the node stops before it is applied here. */
  public static Unknown stoppedAfterAppend(String why) {
    return new Unknown(
        why
            + " before the command was applied here; it may be applied by the other members,"
            + " read the state there to learn whether it was");
  }

  /** For a request that changed nothing, when the node stops. */
  public static NotDone stopped(String why) {
    return new NotDone(Reason.STOPPED, why + "; ask another member");
  }
}
