package dev.balsa.server.rpc;

/**
 * Decides from periodic checks whether clients should use another member. It counts checks instead
 * of time, so that a pause of this process does not look like an outage. One thread at a time may
 * call {@link #check}, and any thread may read the result.
 */
final class Availability {
  static final int CHECKS_PER_ELECTION_TIMEOUT = 4;

  /** Longer than a normal election, and short enough to save a lease of five election timeouts. */
  private static final int UNAVAILABLE_CHECKS = 2 * CHECKS_PER_ELECTION_TIMEOUT;

  /** Three election timeouts, as in etcd. */
  private static final int LEADERLESS_CHECKS = 3 * CHECKS_PER_ELECTION_TIMEOUT;

  enum State {
    AVAILABLE,
    /** A follower does not apply the entries that it has received, usually because of its disk. */
    STALLED,
    /** There has been no leader for longer than an election takes. */
    ELECTION_OVERDUE,
    /** There has been no leader for so long that streams that require one fail. */
    LEADERLESS
  }

  private long leaderlessChecks;
  private long stalledChecks;
  private long lastAppliedIndex;
  private volatile State state = State.AVAILABLE;

  /**
   * Records a check. A leader never counts as stalled: it steps down if another member has a faster
   * disk, and otherwise clients have no better choice.
   */
  void check(boolean hasLeader, boolean isLeader, long appliedIndex, long lastIndex) {
    boolean stalled = hasLeader && appliedIndex < lastIndex && appliedIndex == lastAppliedIndex;
    lastAppliedIndex = appliedIndex;
    leaderlessChecks = hasLeader ? 0 : leaderlessChecks + 1;
    stalledChecks = stalled ? stalledChecks + 1 : 0;
    if (leaderlessChecks >= UNAVAILABLE_CHECKS) {
      state = leaderlessChecks >= LEADERLESS_CHECKS ? State.LEADERLESS : State.ELECTION_OVERDUE;
    } else {
      state = stalledChecks >= UNAVAILABLE_CHECKS && !isLeader ? State.STALLED : State.AVAILABLE;
    }
  }

  State state() {
    return state;
  }
}
