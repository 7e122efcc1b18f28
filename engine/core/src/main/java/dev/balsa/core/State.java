package dev.balsa.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The "State" box of Figure 2: the state that a server has in every role.
 *
 * <p>The term, the vote and the log are persistent; the rest is volatile.
 */
final class State {
  private final long id;
  private final Settings settings;
  private final Timeouts timeouts;
  private final RaftLog log;
  private final EffectCollector effects = new EffectCollector();
  private final Membership membership;
  private final Transfer transfer;

  private long term;
  private long votedFor;
  private boolean hardStateChanged;
  private long hardStateWrite;

  private @Nullable SnapshotMeta snapshot;
  private long commitIndex;
  private long committedHereIndex;
  private boolean unsyncedLimitReached;

  private boolean diskFull;
  private boolean stalled;
  private long spareBytes;

  private long nowNanos;
  private long leader = HardState.NONE;
  private long leaderContactNanos;

  /**
   * Creates the state of a starting server.
   *
   * @param initial the cluster's initial configuration
   */
  State(
      long id,
      Configuration initial,
      Settings settings,
      long seed,
      Recovered recovered,
      long nowNanos) {
    this.id = id;
    this.settings = settings;
    this.timeouts = new Timeouts(settings, seed);
    this.log = new RaftLog(initial, recovered, settings.recentBytesMax());
    this.term = recovered.hardState().term();
    this.votedFor = recovered.hardState().votedFor();
    this.snapshot = recovered.snapshot();
    this.commitIndex = snapshot == null ? 0 : snapshot.index();
    this.committedHereIndex = commitIndex;
    this.nowNanos = nowNanos;
    this.leaderContactNanos = nowNanos;
    this.membership = new Membership(id, log.configurations(), effects, committedHereIndex);
    this.transfer = new Transfer(this);
  }

  long id() {
    return id;
  }

  /** Returns the latest configuration in the log, whether or not it is committed (§6). */
  Configuration configuration() {
    return log.configurations().latest();
  }

  /** Returns whether this server and the given member are a quorum of the latest configuration. */
  boolean isQuorumWith(long member) {
    return configuration().isQuorum(voter -> voter == id || voter == member);
  }

  Membership membership() {
    return membership;
  }

  Settings settings() {
    return settings;
  }

  Timeouts timeouts() {
    return timeouts;
  }

  RaftLog log() {
    return log;
  }

  EffectCollector effects() {
    return effects;
  }

  Transfer transfer() {
    return transfer;
  }

  long nowNanos() {
    return nowNanos;
  }

  /** Returns currentTerm. */
  long term() {
    return term;
  }

  long votedFor() {
    return votedFor;
  }

  /** Returns whether the current term and vote are on stable storage. */
  boolean hardStateDurable() {
    return !hardStateChanged && log.durableWrite() >= hardStateWrite;
  }

  /** Advances to a higher term and clears votedFor (§5.1). */
  void enterTerm(long higherTerm) {
    Check.that(higherTerm > term, "the term must increase");
    term = higherTerm;
    votedFor = HardState.NONE;
    hardStateChanged = true;
    forgetLeader();
  }

  /** Casts this server's only vote in the current term (§5.2). */
  void voteFor(long candidate) {
    Check.that(votedFor == HardState.NONE, "already voted in this term");
    votedFor = candidate;
    hardStateChanged = true;
  }

  long leader() {
    return leader;
  }

  /** Records the leader of the current term. */
  void follow(long newLeader) {
    if (leader == newLeader) {
      return;
    }
    Check.that(leader == HardState.NONE, "two leaders in one term");
    leader = newLeader;
    effects.observe(new Effect.LeaderChanged(term, leader));
  }

  void forgetLeader() {
    if (leader != HardState.NONE) {
      leader = HardState.NONE;
      effects.observe(new Effect.LeaderChanged(term, leader));
    }
  }

  /** Records the time of the last contact with the leader or, on the leader, with a majority. */
  void leaderHeardAt(long nanos) {
    leaderContactNanos = nanos;
  }

  long leaderContactNanos() {
    return leaderContactNanos;
  }

  /**
   * Returns whether a leader other than the given server was active within the minimum election
   * timeout (dissertation §4.2.3).
   */
  boolean hasActiveLeaderOtherThan(long server) {
    return leader != HardState.NONE
        && leader != server
        && nowNanos - leaderContactNanos < timeouts.electionNanos();
  }

  /** Returns the highest index known to be committed. */
  long commitIndex() {
    return commitIndex;
  }

  /** Returns the highest index that has been reported by an {@link Effect.Commit}. */
  long committedHereIndex() {
    return committedHereIndex;
  }

  /** Advances commitIndex. A lower value has no effect. */
  void commitTo(long index) {
    Check.that(index <= log.lastIndex(), "the commit index must not exceed the last index");
    commitIndex = Math.max(commitIndex, index);
  }

  /** Returns the local disk write latency, as reported in responses. */
  int diskMillis() {
    return (int) (log.writeNanos(nowNanos) / Timeouts.NANOS_PER_MILLI);
  }

  /**
   * Returns the priority for leadership transfers, which is 0 while the state machine is stalled.
   */
  int priority() {
    return stalled ? 0 : settings().priority();
  }

  void setStalled(boolean isStalled) {
    stalled = isStalled;
  }

  /** Returns whether the disk has space for at most a few more entries. */
  boolean diskFull() {
    return diskFull;
  }

  void diskFilled(long newSpareBytes) {
    diskFull = true;
    spareBytes = newSpareBytes;
  }

  void diskHasSpace() {
    diskFull = false;
  }

  /**
   * Returns whether entries of this size fit on the disk. If the disk is nearly full, also reserves
   * the space.
   */
  boolean reserveSpaceFor(long bytes) {
    if (!diskFull) {
      return true;
    }
    if (bytes > spareBytes) {
      return false;
    }
    spareBytes -= bytes;
    return true;
  }

  /** Returns the latest durable snapshot, or null if there is none. */
  @Nullable SnapshotMeta snapshot() {
    return snapshot;
  }

  /**
   * Records a snapshot of the local state machine and compacts the log (§7).
   *
   * @param discardIndex the last index to discard
   */
  void snapshotTaken(SnapshotMeta meta, long discardIndex) {
    Check.that(
        meta.index() <= committedHereIndex, "a snapshot must include only committed entries");
    if (snapshot == null || meta.index() > snapshot.index()) {
      snapshot = meta;
    }
    // A snapshot from another member may include entries that this one has applied but not synced.
    long index = Math.min(discardIndex, log.durableIndex());
    if (index > log.start().index()) {
      log.discard(index);
      note(RarePath.LOG_DISCARDED);
    }
  }

  /** Replaces the entire log and the state machine's state with a snapshot (§7). */
  void install(SnapshotMeta meta) {
    membership.replaced(meta, commitIndex);
    log.reset(meta);
    snapshot = meta;
    commitIndex = meta.index();
    committedHereIndex = meta.index();
    effects.restore(meta);
  }

  void note(RarePath path) {
    effects.observe(new Effect.Noted(path));
  }

  void reject(long request, Rejection reason) {
    effects.respond(new Effect.Rejected(request, reason, leader));
  }

  /** Returns whether a candidate's log is at least as up-to-date as this server's (§5.4.1). */
  boolean isUpToDate(long lastLogIndex, long lastLogTerm) {
    long ownTerm = log.lastTerm();
    return lastLogTerm > ownTerm || (lastLogTerm == ownTerm && lastLogIndex >= log.lastIndex());
  }

  void startTurn(long newNowNanos) {
    Check.that(newNowNanos - nowNanos >= 0, "time must not go backward");
    nowNanos = newNowNanos;
  }

  /**
   * Returns the effects of this turn.
   *
   * @param firstMissingIndex the lowest index that some follower is missing
   */
  List<Effect> endTurn(long firstMissingIndex) {
    long index = mayApplyUnsynced() ? commitIndex : Math.min(commitIndex, log.durableIndex());
    // Wait until the term is durable, so that a snapshot cannot survive a crash that loses the term
    // in which its entries were committed.
    if (index > committedHereIndex && hardStateDurable()) {
      committedHereIndex = index;
      effects.commit(index);
    }
    membership.endTurn(committedHereIndex);
    log.evict(commitIndex, firstMissingIndex);
    HardState hardState = hardStateChanged ? new HardState(term, votedFor) : null;
    List<Effect> decided = effects.endTurn(hardState, log, nowNanos);
    if (hardStateChanged) {
      hardStateWrite = log.lastWrite();
      hardStateChanged = false;
    }
    return decided;
  }

  /**
   * Returns whether this server may apply committed entries that are not yet on its own disk
   * (dissertation §10.2.1, docs/design/consensus.md#the-leaders-disk). A committed configuration
   * must be durable here first, because the driver acts on it in ways that outlast a restart.
   */
  private boolean mayApplyUnsynced() {
    if (leader != id || settings.unsyncedBytesMax() == 0) {
      return false;
    }
    boolean reached =
        commitIndex > log.durableIndex() && log.unsyncedBytes() > settings.unsyncedBytesMax();
    if (reached && !unsyncedLimitReached) {
      note(RarePath.LEADER_WAITS_FOR_DISK);
    }
    unsyncedLimitReached = reached;
    return !reached && !diskFull && log.configurations().latestIndex() <= log.durableIndex();
  }
}
