package dev.balsa.core;

/**
 * For one election timeout after hearing from its leader, a voter votes for no other server
 * (dissertation §6.4.1). Leases rest on it, so it is made only if {@link Settings#leases()}.
 *
 * <p>It outlives a higher term and a restart, although both make a server forget its leader. After
 * a restart the server assumes that it had promised.
 */
final class VoteWithholding {
  private final State state;
  private final boolean leases;
  private long leader = HardState.NONE;
  private long untilNanos;

  VoteWithholding(State state) {
    this.state = state;
    this.leases = state.settings().leases();
    this.untilNanos = state.nowNanos() + state.timeouts().electionNanos();
  }

  /** The leader was heard. */
  void make(long newLeader) {
    leader = newLeader;
    untilNanos = state.nowNanos() + state.timeouts().electionNanos();
  }

  /** Whether a vote for a server would break it. */
  boolean isAgainst(long server) {
    return leases && server != leader && state.nowNanos() - untilNanos < 0;
  }

  /** Returns the time at which the promise expires. */
  long untilNanos() {
    return untilNanos;
  }

  /** How long it lasts from the moment it is made. */
  int millis() {
    return leases ? state.settings().electionTimeoutMillis() : 0;
  }
}
