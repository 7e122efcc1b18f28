package dev.balsa.core;

/** The receiver implementation of "RequestVote RPC" (Figure 2) and of Pre-Vote. */
final class Voting {
  private Voting() {}

  /**
   * Responds to a request in the current term. A server votes for at most one candidate per term,
   * on a first-come-first-served basis (§5.2), and only if the candidate's log is at least as
   * up-to-date as its own (§5.4.1).
   *
   * @return whether the vote was granted
   */
  static boolean respond(State state, Message.RequestVote request) {
    boolean granted = false;
    if (state.votedFor() == request.from()) {
      state.note(RarePath.VOTE_REPEATED);
      if (!state.hardStateDurable()) {
        // The first response is sent when the vote is durable; a duplicate must not cause another
        // write.
        return true;
      }
      granted = true;
    } else if (state.votedFor() != HardState.NONE) {
      state.note(RarePath.VOTE_REJECTED_TAKEN);
    } else if (!state.isUpToDate(request.lastLogIndex(), request.lastLogTerm())) {
      state.note(RarePath.VOTE_REJECTED_LOG);
    } else {
      granted = true;
      state.voteFor(request.from());
    }
    Message response =
        new Message.RequestVoteResponse(state.id(), request.from(), state.term(), granted);
    if (granted) {
      state.effects().sendWhenDurable(response);
    } else {
      state.effects().send(response);
    }
    return granted;
  }

  /**
   * Returns whether to ignore a request in order to protect an active leader from disruption
   * (dissertation §4.2.3).
   */
  static boolean ignores(State state, Message.RequestVote request) {
    if (!state.hasActiveLeaderOtherThan(request.from())) {
      return false;
    }
    if (request.byTransfer()) {
      state.note(RarePath.VOTE_BY_TRANSFER);
      return false;
    }
    state.note(RarePath.VOTE_IGNORED);
    return true;
  }

  /**
   * Responds with whether a vote would be granted in the next term (dissertation §9.6). Does not
   * change the term, the vote or the election timer.
   */
  static void respond(State state, Message.PreVote request) {
    boolean granted = false;
    long absentSince = state.membership().absentSince(request.from(), state.commitIndex());
    if (absentSince > 0) {
      state.note(RarePath.PRE_VOTE_OF_REMOVED);
    }
    if (request.term() < state.term()) {
      state.note(RarePath.PRE_VOTE_REJECTED_TERM);
    } else if (state.hasActiveLeaderOtherThan(request.from())) {
      state.note(RarePath.PRE_VOTE_IGNORED);
      if (absentSince == 0) {
        return;
      }
    } else if (state.isUpToDate(request.lastLogIndex(), request.lastLogTerm())) {
      granted = true;
    } else {
      state.note(RarePath.PRE_VOTE_REJECTED_LOG);
    }
    state
        .effects()
        .send(
            new Message.PreVoteResponse(
                state.id(),
                request.from(),
                state.term(),
                request.term(),
                granted,
                absentSince,
                state.diskMillis()));
  }
}
