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

  DiskSpaceRules(State state, ProgressTracker followers) {
    this.state = state;
    this.followers = followers;
    // A server with a full disk is elected only if no other server was. If it stepped down
    // immediately, the cluster might never have a leader.
    this.stepDownNanos =
        state.nowNanos()
            + (state.diskFull() ? STEP_DOWN_TIMEOUTS * state.timeouts().electionNanos() : 0);
  }

  /** Returns whether both the leader and a quorum have disk space for a new entry. */
  boolean acceptsProposals() {
    return !state.diskFull() && followers.quorumHasSpace();
  }

  /**
   * Returns whether entries may be sent to the follower now. The reserve of a full disk is used
   * only for entries that cannot be committed without it, one message at a time.
   */
  boolean mayStream(Progress follower) {
    return !follower.diskFull() || (!acceptsProposals() && follower.nothingInFlight());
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
      if (!follower.diskFull()
          && state.configuration().votes(follower.member())
          && follower.matchIndex() == state.log().lastIndex()
          && state.nowNanos() - follower.contactNanos() < state.timeouts().electionNanos()) {
        return true;
      }
    }
    return false;
  }
}
