package dev.balsa.core;

/**
 * The snapshot that one follower is receiving or catching up from. The leader retains the entries
 * after it. Without them, the follower would need another transfer, during which the same could
 * happen again.
 */
final class SnapshotTail {
  /** The index of the snapshot in flight, or 0. */
  private long sendingIndex;

  /** The round of the last transfer, or -1 if the follower has made progress since. */
  private long startedRound = -1;

  /** The index of the snapshot from which the follower is catching up, or 0. */
  private long catchUpIndex;

  /** The number of missing entries above which the catch-up is abandoned, or 0 if not yet set. */
  private long backlogMax;

  long sendingIndex() {
    return sendingIndex;
  }

  boolean mayStart(long round) {
    return startedRound < round;
  }

  void allowTransfer() {
    startedRound = -1;
  }

  void started(long index, long round) {
    sendingIndex = index;
    startedRound = round;
    catchUpIndex = index;
    backlogMax = 0;
  }

  void stopSending() {
    sendingIndex = 0;
  }

  void catchUpFrom(long index) {
    catchUpIndex = index;
  }

  /**
   * Returns the index after which a catch-up needs the entries, or {@link Long#MAX_VALUE}. It is
   * abandoned if the follower cannot go on, if its backlog doubles, or if the leader needs the disk
   * space.
   */
  long neededIndex(Event.SnapshotTaken taken, long matchIndex, boolean canGoOn) {
    long reached = Math.max(matchIndex, catchUpIndex);
    long backlog = taken.meta().index() - reached;
    if (catchUpIndex > 0 && canGoOn && !taken.needsSpace() && reached < taken.discardIndex()) {
      backlogMax = backlogMax == 0 ? 2 * backlog : backlogMax;
      if (backlog <= backlogMax) {
        return reached;
      }
    }
    catchUpIndex = 0;
    return Long.MAX_VALUE;
  }
}
