package dev.balsa.core;

import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to a higher-priority member that has stayed up to date for some time.
 *
 * <p>Each transfer raises the leader's priority, so the process terminates. A failed transfer is
 * not retried immediately.
 */
final class PriorityTransfer {
  /** The number of election timeouts for which the target must stay up to date. */
  static final int KEPT_UP_TIMEOUTS = 8;

  private final State state;
  private long preferred = HardState.NONE;
  private long sinceNanos;
  private long commitIndexBefore;

  PriorityTransfer(State state) {
    this.state = state;
  }

  /** Called once per round to select the preferred leader and start a transfer when it is due. */
  void evaluate(ProgressTracker followers) {
    @Nullable Progress best = null;
    for (int i = 0; i < followers.size(); i++) {
      Progress follower = followers.at(i);
      if (keepsUp(follower) && (best == null || follower.priority() > best.priority())) {
        best = follower;
      }
    }
    commitIndexBefore = state.commitIndex();
    if (best == null || state.transfer().isInProgress()) {
      preferred = HardState.NONE;
      return;
    }
    if (best.member() != preferred) {
      preferred = best.member();
      sinceNanos = state.nowNanos();
    }
    if (state.nowNanos() - sinceNanos >= KEPT_UP_TIMEOUTS * state.timeouts().electionNanos()) {
      state.note(RarePath.PREFERRED);
      state.transfer().begin(preferred);
    }
  }

  /**
   * Returns whether the follower is a healthy, higher-priority voter that lags by at most one
   * round.
   */
  private boolean keepsUp(Progress follower) {
    return follower.priority() > state.priority()
        && follower.matchIndex() >= commitIndexBefore
        && state.configuration().votes(follower.member())
        && !follower.disk().isFull()
        && !follower.contact().isSilent(state.nowNanos(), state.timeouts().electionNanos());
  }
}
