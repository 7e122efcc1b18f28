package dev.balsa.core;

/**
 * A voter's promise not to vote for another server for one election timeout after contact with the
 * leader (dissertation §6.4.1). It exists to support leases and applies only if {@link
 * Settings#leases()} is enabled.
 *
 * <p>The promise survives a term change and a restart, although both clear the known leader. A
 * restarted server assumes that it has just made a promise.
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

  /** Renews the promise after contact with the leader. */
  void renew(long newLeader) {
    leader = newLeader;
    untilNanos = state.nowNanos() + state.timeouts().electionNanos();
  }

  /** Returns whether a vote for the server would violate the promise. */
  boolean forbidsVoteFor(long server) {
    return leases && server != leader && state.nowNanos() - untilNanos < 0;
  }

  /** Returns the time at which the promise expires. */
  long untilNanos() {
    return untilNanos;
  }

  /** Returns the duration of a promise. */
  int millis() {
    return leases ? state.settings().electionTimeoutMillis() : 0;
  }
}
