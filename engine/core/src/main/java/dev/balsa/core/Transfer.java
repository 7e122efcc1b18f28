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
  private long toldRound;

  Transfer(State state) {
    this.state = state;
  }

  boolean isUnderWay() {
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
    return !follower.diskFull()
        && !follower.isSilent(state.nowNanos(), state.timeouts().electionNanos());
  }

  /**
   * Rejects a proposal or membership change if a transfer is in progress, because it might never
   * commit. Returns whether it was rejected.
   */
  boolean refuses(long proposal) {
    if (isUnderWay()) {
      state.note(Mark.PROPOSAL_HELD);
      state.refuse(proposal, Refusal.HANDING_OVER);
    }
    return isUnderWay();
  }

  /** Starts a transfer that a client requested, or rejects the request. */
  void request(Event.TransferLeadership event, ProgressTracker followers) {
    if (isUnderWay()) {
      state.refuse(event.id(), Refusal.HANDING_OVER);
      return;
    }
    Progress chosen = choose(event.to(), followers);
    if (chosen == null) {
      state.refuse(event.id(), Refusal.NO_SUCH_TARGET);
    } else if (chosen.isSilent(state.nowNanos(), state.timeouts().electionNanos())) {
      state.refuse(event.id(), Refusal.TARGET_SILENT);
    } else {
      begin(chosen.member());
      requested = true;
      request = event.id();
    }
  }

  /** Starts a transfer without a client request. */
  void begin(long newTarget) {
    Check.that(!isUnderWay(), "a transfer is already in progress");
    state.note(Mark.TRANSFER_BEGUN);
    requested = false;
    target = newTarget;
    term = state.term();
    deadlineNanos = state.nowNanos() + state.timeouts().electionNanos();
    toldRound = 0;
  }

  /**
   * Sends TimeoutNow once the target has the entire log, which it needs to win the election.
   * Repeats it in each round in case it is lost.
   */
  void hand(ProgressTracker followers, long round, Lease lease) {
    Progress follower = isUnderWay() ? followers.find(target) : null;
    if (follower != null && follower.matchIndex() == state.log().lastIndex() && toldRound < round) {
      toldRound = round;
      lease.giveUp();
      state.effects().send(new Message.TimeoutNow(state.id(), target, state.term()));
    }
  }

  /** Completes the transfer if its outcome is known. Called at the end of each turn. */
  void settle() {
    if (!isUnderWay()) {
      return;
    }
    long leader = state.leader();
    if (leader == target) {
      over(TransferOutcome.DONE, Mark.TRANSFER_DONE);
    } else if (leader != HardState.NONE && leader != state.id()) {
      over(TransferOutcome.ANOTHER_LEADS, Mark.TRANSFER_ELSEWHERE);
    } else if (state.nowNanos() - deadlineNanos >= 0
        || (leader == state.id() && state.term() > term)) {
      over(TransferOutcome.TIMED_OUT, Mark.TRANSFER_TIMED_OUT);
    }
  }

  private void over(TransferOutcome outcome, Mark mark) {
    state.note(mark);
    target = HardState.NONE;
    if (requested) {
      state.effects().answer(new Effect.Transferred(request, outcome, state.leader()));
    }
  }
}
