package dev.balsa.core;

/** The leader's rules for handling full disks, both its own and its followers'. */
final class DiskSpaceRules {
  /**
   * The number of election timeouts before a leader that was elected with a full disk steps down.
   */
  private static final int STEP_DOWN_TIMEOUTS = 10;

  private final State state;
  private final ProgressTracker followers;

  /** The earliest time at which a leader with a full disk may step down. */
  private final long stepDownNanos;

  /** The last entry that may not use the reserve. Inherited entries count as such. */
  private long lastOrdinaryIndex;

  DiskSpaceRules(State state, ProgressTracker followers) {
    this.state = state;
    this.followers = followers;
    this.lastOrdinaryIndex = state.log().lastIndex();
    // A server with a full disk is elected only if no other server was. If it stepped down
    // immediately, the cluster might never have a leader.
    this.stepDownNanos =
        state.nowNanos()
            + (state.diskFull() ? STEP_DOWN_TIMEOUTS * state.timeouts().electionNanos() : 0);
  }

  /** Returns whether both the leader and a quorum have disk space for a new entry. */
  boolean acceptsProposals() {
    return !state.diskFull() && followers.quorumHasSpace(true);
  }

  /** Returns whether there is space for a proposal, and takes it if it is part of the reserve. */
  boolean admits(Event.Propose proposal) {
    if (acceptsProposals()) {
      return true;
    }
    long bytes = 0;
    for (Bytes command : proposal.commands()) {
      bytes += Entry.OVERHEAD_BYTES + command.length();
    }
    return proposal.mayUseReserve() && state.reserveSpaceFor(bytes);
  }

  /**
   * Returns the reason for a proposal that was not admitted. If only this leader lacks space, it is
   * about to step down, and its successor will accept the proposal.
   */
  Rejection rejection() {
    return followers.quorumHasSpace(!state.diskFull())
        ? Rejection.HANDING_OVER
        : Rejection.NO_SPACE;
  }

  /** Called when the commands of a proposal have been appended. */
  void appended(Event.Propose proposal) {
    if (!proposal.mayUseReserve()) {
      lastOrdinaryIndex = state.log().lastIndex();
    }
  }

  /**
   * Returns whether entries may be sent to the follower now. The reserve of a full disk is used
   * only for entries that may use it or cannot be committed without it, one message at a time.
   */
  boolean mayStream(Progress follower) {
    return !follower.disk().isFull()
        || (follower.inFlight().isEmpty()
            && (follower.nextIndex() > lastOrdinaryIndex || !acceptsProposals()));
  }

  /**
   * Returns whether the leader should step down because its disk is full and a responsive,
   * up-to-date voter has space.
   */
  boolean shouldStepDown() {
    if (!state.diskFull() || state.nowNanos() - stepDownNanos < 0) {
      return false;
    }
    for (int i = 0; i < followers.size(); i++) {
      Progress follower = followers.at(i);
      if (!follower.disk().isFull()
          && state.configuration().votes(follower.member())
          && follower.matchIndex() == state.log().lastIndex()
          && state.nowNanos() - follower.contact().lastNanos() < state.timeouts().electionNanos()) {
        return true;
      }
    }
    return false;
  }
}
