package dev.balsa.core;

/**
 * The box "RequestVote RPC", receiver's side, with PreVote: which candidate gets a vote, and why.
 */
final class Voting {
  private Voting() {}

  /**
   * Answers a request of the current term: at most one vote in a term, first come first served
   * (§5.2), and only for a log that is at least as up-to-date (§5.4.1).
   *
   * @return whether the vote was granted
   */
  static boolean answer(State state, Message.RequestVote request) {
    boolean granted = false;
    if (state.votedFor() == request.from()) {
      state.note(Mark.VOTE_REPEATED);
      if (!state.hardStateDurable()) {
        // The first answer leaves when the vote is on disk; a second one must not cost a write.
        return true;
      }
      granted = true;
    } else if (state.votedFor() != HardState.NONE) {
      state.note(Mark.VOTE_REFUSED_TAKEN);
    } else if (!state.isUpToDate(request.lastLogIndex(), request.lastLogTerm())) {
      state.note(Mark.VOTE_REFUSED_LOG);
    } else {
      granted = true;
      state.voteFor(request.from());
    }
    Message answer =
        new Message.RequestVoteResponse(state.id(), request.from(), state.term(), granted);
    if (granted) {
      state.effects().attest(answer);
    } else {
      state.effects().send(answer);
    }
    return granted;
  }

  /**
   * Whether a request is ignored because the leader is alive: it must not lose its place
   * (dissertation §4.2.3), nor its lease (§6.4.1).
   */
  static boolean ignores(State state, Message.RequestVote request) {
    boolean alive = state.leaderIsAliveBeside(request.from());
    boolean promised = state.voteWithholding().isAgainst(request.from());
    if (!alive && !promised) {
      return false;
    }
    if (request.byTransfer()) {
      state.note(Mark.VOTE_BY_TRANSFER);
      return false;
    }
    state.note(alive ? Mark.VOTE_IGNORED : Mark.VOTE_IGNORED_BY_PROMISE);
    return true;
  }

  /**
   * Answers whether a vote would be granted in the next term (dissertation §9.6). Nothing changes
   * here: not the term, not the vote, not the time of the next election.
   */
  static void answer(State state, Message.PreVote request) {
    boolean granted = false;
    long absentSince = state.membership().absentSince(request.from(), state.commitIndex());
    if (absentSince > 0) {
      state.note(Mark.PRE_VOTE_OF_REMOVED);
    }
    if (request.term() < state.term()) {
      state.note(Mark.PRE_VOTE_REFUSED_TERM);
    } else if (state.leaderIsAliveBeside(request.from())) {
      state.note(Mark.PRE_VOTE_IGNORED);
      if (absentSince == 0) {
        return;
      }
    } else if (state.voteWithholding().isAgainst(request.from())) {
      state.note(Mark.PRE_VOTE_IGNORED_BY_PROMISE);
      if (absentSince == 0) {
        return;
      }
    } else if (state.isUpToDate(request.lastLogIndex(), request.lastLogTerm())) {
      granted = true;
    } else {
      state.note(Mark.PRE_VOTE_REFUSED_LOG);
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
