package dev.balsa.core;

import java.util.List;

/**
 * One server of a Raft cluster (Figure 2, "Rules for Servers, all servers").
 *
 * <p>A turn takes in all events, each of which only records facts, and then decides once. After a
 * crash, a new object is created from the state on the disk.
 */
public final class Raft implements ConsensusCore {
  private final State state;
  private Role role;
  private RoleName toldRole = RoleName.FOLLOWER;
  private long toldTerm;

  /**
   * A server starts as a follower (§5.2).
   *
   * @param id this member's id
   * @param configuration the first members of the cluster, {@link Configuration#NONE} for a member
   *     that waits to be added; only used while neither log nor snapshot has a configuration
   * @param seed source of this server's random numbers; it should differ between members
   * @param recovered the state on the disk
   * @param nowNanos as in {@link #step}
   */
  public Raft(
      long id,
      Configuration configuration,
      Settings settings,
      long seed,
      Recovered recovered,
      long nowNanos) {
    this.state = new State(id, configuration, settings, seed, recovered, nowNanos);
    // A lone voter has no leader to wait for.
    long wait = state.membership().isAlone() ? 1 : state.timeouts().randomElectionNanos();
    this.role = new Follower(state, nowNanos + wait);
    this.toldTerm = state.term();
  }

  @Override
  public List<Effect> step(long nowNanos, List<Event> events) {
    state.startTurn(nowNanos);
    for (int i = 0; i < events.size(); i++) {
      take(events.get(i));
    }
    decide();
    state.transfer().settle();
    List<Effect> effects = state.endTurn(role.lackedIndex());
    Check.that(deadlineNanos() - nowNanos > 0, "after a turn the deadline is in the future");
    return effects;
  }

  @Override
  public long deadlineNanos() {
    long deadline = role.deadlineNanos();
    if (state.transfer().isUnderWay() && state.transfer().deadlineNanos() - deadline < 0) {
      deadline = state.transfer().deadlineNanos();
    }
    return deadline;
  }

  @Override
  public CoreStatus status() {
    RaftLog log = state.log();
    SnapshotMeta snapshot = state.snapshot();
    ConfigurationAt configuration = log.configurations().newest();
    return new CoreStatus(
        role.name(),
        state.term(),
        state.votedFor(),
        state.leader(),
        log.lastIndex(),
        log.durableIndex(),
        state.committedHereIndex(),
        snapshot == null ? 0 : snapshot.index(),
        configuration,
        configuration.index() <= state.committedHereIndex(),
        state.diskFull(),
        role.followers());
  }

  private void take(Event event) {
    switch (event) {
      case Event.Received received -> receive(received.message());
      case Event.FromClient request -> {
        if (role instanceof Leader leader) {
          leader.take(request);
        } else {
          state.refuse(request.id(), Refusal.NOT_LEADER);
        }
      }
      case Event.Persisted persisted ->
          state.log().persisted(persisted.sequence(), state.nowNanos());
      case Event.Disconnected lost -> {
        if (role instanceof Follower follower) {
          follower.disconnected(lost.member());
        }
      }
      case Event.LogRead read -> role.logRead(read);
      case Event.DiskFull full -> state.diskFilled(full.spareBytes());
      case Event.DiskHasRoom room -> state.diskHasRoom();
      case Event.SnapshotTaken taken ->
          state.snapshotTaken(taken.meta(), Math.min(taken.discardIndex(), role.neededIndex()));
      case Event.SnapshotReceived received -> {
        if (received.meta().term() > state.term()) {
          // An entry of a term proves that the term has begun.
          enterTerm(received.meta().term(), HardState.NONE);
        }
        role.snapshotReceived(received.meta());
      }
      case Event.SnapshotSent sent -> role.snapshotSent(sent);
    }
  }

  private void decide() {
    Role next = role.rules();
    while (next != role) {
      become(next);
      next = role.rules();
    }
  }

  private void receive(Message message) {
    // The sender need not be a member here: it may know a later configuration (dissertation §4.1).
    if (message.to() != state.id() || message.from() == state.id()) {
      state.note(Mark.STRANGER);
      return;
    }
    if (message instanceof Message.PreVote request) {
      Voting.answer(state, request);
      return;
    }
    if (message instanceof Message.RequestVote request
        && message.term() >= state.term()
        && Voting.ignores(state, request)) {
      return;
    }
    if (message instanceof Message.PreVoteResponse answer) {
      state.membership().toldAbsent(answer.absentSince());
    }
    if (message.term() > state.term()) {
      enterTermOf(message);
    } else if (message.term() < state.term() && !(message instanceof Message.PreVoteResponse)) {
      answerPastTerm(message);
      return;
    }
    become(role.on(message));
  }

  /**
   * If a message has a higher term: adopt it and be a follower (§5.1). The only place where that
   * happens.
   */
  private void enterTermOf(Message message) {
    enterTerm(
        message.term(), message instanceof Message.AppendEntries ? message.from() : HardState.NONE);
  }

  private void enterTerm(long higherTerm, long leader) {
    if (role.name() == RoleName.LEADER) {
      state.note(Mark.LEADER_DEPOSED);
    }
    state.enterTerm(higherTerm);
    if (leader != HardState.NONE) {
      state.follow(leader);
    }
    // A higher term alone is no reason to wait longer for the next election.
    become(new Follower(state, role.electionDeadlineNanos()));
  }

  /** Tells a past leader or candidate of the present term (§5.1); late answers need none. */
  private void answerPastTerm(Message message) {
    if (message instanceof Message.AppendEntries request) {
      state.note(Mark.APPEND_FROM_OLD_TERM);
      // The asker may lead the present term by now; it must not take this for an echo of one of its
      // rounds there.
      long noRound = 0;
      state
          .effects()
          .send(
              new Message.AppendEntriesResponse(
                  state.id(), request.from(), state.term(), noRound, false, 0, 0, 0, 0));
    } else if (message instanceof Message.RequestVote request) {
      state
          .effects()
          .send(new Message.RequestVoteResponse(state.id(), request.from(), state.term(), false));
    }
  }

  private void become(Role next) {
    if (next != role) {
      role.leave();
      role = next;
    }
    if (role.name() != toldRole || state.term() != toldTerm) {
      toldRole = role.name();
      toldTerm = state.term();
      state.effects().observe(new Effect.RoleChanged(toldRole, toldTerm));
    }
  }

  public RoleName role() {
    return role.name();
  }

  /** currentTerm. */
  public long term() {
    return state.term();
  }

  /** The member that got the vote of this term, or {@link HardState#NONE}. */
  public long votedFor() {
    return state.votedFor();
  }

  /** The leader of this term as far as known, or {@link HardState#NONE}. */
  public long leader() {
    return state.leader();
  }

  /**
   * Index of the last entry that is known to be committed and is durable here: that of the last
   * {@link Effect.Commit}.
   */
  public long commitIndex() {
    return state.committedHereIndex();
  }

  /** The index of the last entry. */
  public long lastIndex() {
    return state.log().lastIndex();
  }

  /** The term of the last entry, 0 for an empty log. */
  public long lastTerm() {
    return state.log().lastTerm();
  }

  /** The configuration in force, committed or not (§6). */
  public Configuration configuration() {
    return state.configuration();
  }

  /** Index of the entry that {@link #configuration} stands in, 0 if it is none. */
  public long configurationIndex() {
    return state.log().configurations().latestIndex();
  }

  /** Index of the last durable entry of the log. */
  public long durableIndex() {
    return state.log().durableIndex();
  }

  /**
   * When the leader was last heard of, on a leader when a majority last answered it, on the scale
   * of {@link #step}; the time of the start if never.
   */
  public long lastLeaderContactNanos() {
    return state.leaderContactNanos();
  }

  /** Returns {@code nextIndex[member]} (Figure 2), or 0 unless this server leads that member. */
  public long nextIndex(long member) {
    Progress follower = role instanceof Leader leader ? leader.progress(member) : null;
    return follower == null ? 0 : follower.nextIndex();
  }

  /** Returns {@code matchIndex[member]} (Figure 2), or 0 unless this server leads that member. */
  public long matchIndex(long member) {
    Progress follower = role instanceof Leader leader ? leader.progress(member) : null;
    return follower == null ? 0 : follower.matchIndex();
  }
}
