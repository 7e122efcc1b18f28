package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.node.CommandClass;
import dev.balsa.node.StateMachine;
import dev.balsa.node.agents.NodeRequest.Proposal;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which commands may use the log space that remains on a full disk
 * (docs/design/storage.md#full-disks). Confined to the consensus loop.
 */
public final class DiskReserve {
  /** Periodic commands stop when this part of the reserve remains. */
  private static final int KEPT_FROM_PERIODIC_PART = 4;

  /** All commands stop when this part remains, which is for the entries of elections. */
  private static final int KEPT_FROM_ALL_PART = 32;

  private final StateMachine stateMachine;
  private boolean diskFull;
  private long spareBytes;

  /** Whether the leader withholds committed entries from this member. */
  private boolean leftBehind;

  /** The most space that the log has reported since the disk became full. */
  private long reserveBytes;

  DiskReserve(StateMachine stateMachine) {
    this.stateMachine = stateMachine;
  }

  /** Takes note of an event from the log writer. */
  public void handle(Event event) {
    if (event instanceof Event.DiskFull full) {
      diskFull = true;
      spareBytes = full.spareBytes();
      reserveBytes = Math.max(reserveBytes, spareBytes);
    } else if (event instanceof Event.DiskHasRoom) {
      diskFull = false;
      reserveBytes = 0;
    }
  }

  /** Returns whether this member's disk is full. */
  boolean isDiskFull() {
    return diskFull;
  }

  /** Returns whether a command may use the reserve, as far as this member's disk is concerned. */
  boolean admits(Bytes command) {
    CommandClass commandClass = stateMachine.classify(command);
    int keptPart =
        commandClass == CommandClass.PERIODIC ? KEPT_FROM_PERIODIC_PART : KEPT_FROM_ALL_PART;
    return commandClass != CommandClass.ORDINARY
        && (!diskFull || spareBytes > reserveBytes / keptPart);
  }

  /** Returns whether a follower with a full disk can expect to apply a command that it forwards. */
  boolean forwards(Bytes command) {
    return !leftBehind && admits(command);
  }

  /**
   * Marks the proposals whose commands may all use the reserve. Called with the events of each
   * turn.
   */
  void mark(List<Event> events) {
    for (int i = 0; i < events.size(); i++) {
      if (events.get(i) instanceof Event.Propose proposal && admitsAll(proposal.commands())) {
        events.set(
            i, new Event.Propose(proposal.id(), proposal.commands(), proposal.forwarder(), true));
      } else if (events.get(i) instanceof Event.Received(Message.AppendEntries request)) {
        boolean nothingInFlight =
            request.entries().isEmpty() && request.prevLogIndex() <= request.matchIndex();
        leftBehind = diskFull && nothingInFlight && request.matchIndex() < request.leaderCommit();
      }
    }
  }

  /**
   * Removes and returns the commands of a batch that may have been rejected only because of the
   * others. They will be batched by class, so none is retried twice.
   */
  List<Proposal> takeRetries(List<Proposal> rejected) {
    List<Proposal> retries = new ArrayList<>();
    if (rejected.size() > 1) {
      WaitingRequests.move(
          rejected, each -> each.batchClass() == null && admits(each.command()), retries);
      retries.forEach(each -> each.batchWith(stateMachine.classify(each.command())));
    }
    return retries;
  }

  private boolean admitsAll(List<Bytes> commands) {
    for (int i = 0; i < commands.size(); i++) {
      if (!admits(commands.get(i))) {
        return false;
      }
    }
    return true;
  }
}
