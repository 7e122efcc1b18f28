package dev.balsa.lab.code;

import dev.balsa.lab.raft.Environment.PersistentState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call of a handler, or a restart, and its effects.
 *
 * @param cause {@link Move.Kind#STEP} for a message; otherwise the move that caused the call
 * @param received the message that the handler received, if any
 * @param disk what a restart after the call would read
 */
record Turn(
    int node,
    Move.Kind cause,
    @Nullable Envelope received,
    NodeState before,
    NodeState after,
    PersistentState disk,
    List<Envelope> sent,
    boolean hasResetTimer) {
  boolean isElection() {
    return after.isLeader() && !before.leads(after.term());
  }

  /** Returns the number of entries at the start of the log that are also on the disk. */
  int durableEntries() {
    return after.commonPrefix(disk.log());
  }

  /** Returns the number of entries at the start of the log that this turn did not change. */
  int keptEntries() {
    return before.commonPrefix(after.log());
  }
}
