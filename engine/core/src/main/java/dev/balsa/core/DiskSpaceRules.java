package dev.balsa.core;

/** The full disks in the cluster, as a leader knows them, and the leader's rules for them. */
final class DiskSpaceRules {
  /** Election timeouts for which a leader elected with a full disk leads before it steps down. */
  private static final int GIVE_WAY_TIMEOUTS = 10;

  private final State state;
  private final ProgressTracker followers;

  /** Time at which a leader with a full disk begins to look for another leader. */
  private final long givesWayNanos;

  /** For a leader that begins. */
  DiskSpaceRules(State state, ProgressTracker followers) {
    this.state = state;
    this.followers = followers;
    // A leader with a full disk was elected because no other server was; if it gave way at once,
    // there might never be a leader.
    this.givesWayNanos =
        state.nowNanos()
            + (state.diskFull() ? GIVE_WAY_TIMEOUTS * state.timeouts().electionNanos() : 0);
  }

  /** Whether a new entry could be committed; the leader's own disk must have room. */
  boolean takesProposals() {
    return !state.diskFull() && followers.quorumHasRoom();
  }

  /**
   * Whether entries may go to a follower now. The last room of a full disk is only for entries that
   * cannot be committed without it, one message at a time.
   */
  boolean mayStream(Progress follower) {
    return !follower.diskFull() || (!takesProposals() && follower.nothingInFlight());
  }

  /** Whether the leader's disk is full and a follower has room, has all entries and answers. */
  boolean givesWay() {
    if (!state.diskFull() || state.nowNanos() - givesWayNanos < 0) {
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
