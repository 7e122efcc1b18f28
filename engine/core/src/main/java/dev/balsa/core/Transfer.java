package dev.balsa.core;

import org.jspecify.annotations.Nullable;

/**
 * Implements leadership transfer (dissertation §3.10). Only one transfer runs at a time, for at
 * most one election timeout.
 *
 * <p>A transfer continues after the leader steps down, so that the new leader can be reported to
 * the client.
 */
final class Transfer {
  /*
   * Implementation note: termination. A transfer must never leave the cluster unable to accept
   * proposals. It therefore finishes by its deadline, regardless of this server's role, the state
   * of the target, or lost messages.
   */

  /** The request ID of a transfer that the leader initiates itself. */
  private static final long NO_REQUEST = 0;

  private final State state;
  private boolean requested;
  private long request = NO_REQUEST;
  private long target = HardState.NONE;
  private long term;
  private long deadlineNanos;
  private long timeoutNowRound;

  Transfer(State state) {
    this.state = state;
  }

  boolean isInProgress() {
    return target != HardState.NONE;
  }

  /** Returns the deadline of the transfer. Valid only while one is in progress. */
  long deadlineNanos() {
    return deadlineNanos;
  }

  /**
   * Selects the transfer target.
   *
   * @param wanted a member, or {@link HardState#NONE} to prefer a responsive voter, then the
   *     highest priority, then the highest matchIndex
   * @return the target, or null if no member is eligible
   */
  private @Nullable Progress choose(long wanted, ProgressTracker followers) {
    @Nullable Progress best = null;
    for (int i = 0; i < followers.size(); i++) {
      Progress follower = followers.at(i);
      boolean eligible =
          (wanted == HardState.NONE || wanted == follower.member())
              && state.configuration().votes(follower.member());
      if (eligible && (best == null || isFitter(follower, best))) {
        best = follower;
      }
    }
    return best;
  }

  private boolean isFitter(Progress one, Progress other) {
    if (isFit(one) != isFit(other)) {
      return isFit(one);
    }
    return one.priority() != other.priority()
        ? one.priority() > other.priority()
        : one.matchIndex() > other.matchIndex();
  }

  private boolean isFit(Progress follower) {
    return !follower.disk().isFull()
        && !follower.contact().isDisconnected()
        && !follower.contact().isSilent(state.nowNanos(), state.timeouts().electionNanos());
  }

  /**
   * Rejects a proposal or membership change if a transfer is in progress, because it might never
   * commit. Returns whether it was rejected.
   */
  boolean rejects(long proposal) {
    if (isInProgress()) {
      state.note(RarePath.PROPOSAL_HELD);
      state.reject(proposal, Rejection.HANDING_OVER);
    }
    return isInProgress();
  }

  /** Starts a transfer that a client requested, or rejects the request. */
  void request(Event.TransferLeadership event, ProgressTracker followers) {
    if (isInProgress()) {
      state.reject(event.id(), Rejection.HANDING_OVER);
      return;
    }
    Progress chosen = choose(event.to(), followers);
    if (chosen == null) {
      state.reject(event.id(), Rejection.NO_SUCH_TARGET);
    } else if (chosen.contact().isSilent(state.nowNanos(), state.timeouts().electionNanos())) {
      state.reject(event.id(), Rejection.TARGET_SILENT);
    } else {
      begin(chosen.member());
      requested = true;
      request = event.id();
    }
  }

  /** Starts a transfer without a client request. */
  void begin(long newTarget) {
    Check.that(!isInProgress(), "a transfer is already in progress");
    state.note(RarePath.TRANSFER_BEGUN);
    requested = false;
    target = newTarget;
    term = state.term();
    deadlineNanos = state.nowNanos() + state.timeouts().electionNanos();
    timeoutNowRound = 0;
  }

  /**
   * Sends TimeoutNow once the target has the entire log, which it needs to win the election.
   * Repeats it in each round in case it is lost.
   */
  void sendTimeoutNow(ProgressTracker followers, long round) {
    Progress follower = isInProgress() ? followers.find(target) : null;
    if (follower != null
        && follower.matchIndex() == state.log().lastIndex()
        && timeoutNowRound < round) {
      timeoutNowRound = round;
      state.effects().send(new Message.TimeoutNow(state.id(), target, state.term()));
    }
  }

  /** Completes the transfer if its outcome is known. Called at the end of each turn. */
  void settle() {
    if (!isInProgress()) {
      return;
    }
    long leader = state.leader();
    if (leader == target) {
      finish(TransferOutcome.DONE, RarePath.TRANSFER_DONE);
    } else if (leader != HardState.NONE && leader != state.id()) {
      finish(TransferOutcome.ANOTHER_LEADS, RarePath.TRANSFER_ELSEWHERE);
    } else if (state.nowNanos() - deadlineNanos >= 0
        || (leader == state.id() && state.term() > term)) {
      finish(TransferOutcome.TIMED_OUT, RarePath.TRANSFER_TIMED_OUT);
    }
  }

  private void finish(TransferOutcome outcome, RarePath path) {
    state.note(path);
    target = HardState.NONE;
    if (requested) {
      state.effects().respond(new Effect.Transferred(request, outcome, state.leader()));
    }
  }
}
