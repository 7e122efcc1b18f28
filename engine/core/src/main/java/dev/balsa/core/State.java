package dev.balsa.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The box "State" of Figure 2: the state of every server in every role.
 *
 * <p>The term, the vote and the log survive a crash; the rest begins again.
 */
final class State {
  private final long id;
  private final Settings settings;
  private final Timeouts timeouts;
  private final RaftLog log;
  private final EffectCollector effects = new EffectCollector();
  private final Membership membership;
  private final VoteWithholding voteWithholding;
  private final Transfer transfer;

  private long term;
  private long votedFor;
  private boolean hardStateChanged;
  private long hardStateWrite;

  private @Nullable SnapshotMeta snapshot;
  private long commitIndex;
  private long committedHereIndex;

  private boolean diskFull;
  private long spareBytes;

  private long nowNanos;
  private long leader = HardState.NONE;
  private long leaderContactNanos;

  /**
   * Creates the state of a server at its start.
   *
   * @param began the first configuration of the cluster
   */
  State(
      long id,
      Configuration began,
      Settings settings,
      long seed,
      Recovered recovered,
      long nowNanos) {
    this.id = id;
    this.settings = settings;
    this.timeouts = new Timeouts(settings, seed);
    this.log = new RaftLog(began, recovered, settings.recentBytesMax());
    this.term = recovered.hardState().term();
    this.votedFor = recovered.hardState().votedFor();
    this.snapshot = recovered.snapshot();
    this.commitIndex = snapshot == null ? 0 : snapshot.index();
    this.committedHereIndex = commitIndex;
    this.nowNanos = nowNanos;
    this.leaderContactNanos = nowNanos;
    this.membership = new Membership(id, log.configurations(), effects, committedHereIndex);
    this.voteWithholding = new VoteWithholding(this);
    this.transfer = new Transfer(this);
  }

  long id() {
    return id;
  }

  /** The configuration in force: the latest in the log, committed or not (§6). */
  Configuration configuration() {
    return log.configurations().latest();
  }

  /** This server's knowledge of the membership beside the log. */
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

  /** The promise of this server to the leader that it hears. */
  VoteWithholding voteWithholding() {
    return voteWithholding;
  }

  /** The leadership transfer that this server has begun, if any. */
  Transfer transfer() {
    return transfer;
  }

  long nowNanos() {
    return nowNanos;
  }

  /** currentTerm. */
  long term() {
    return term;
  }

  long votedFor() {
    return votedFor;
  }

  /** Whether the disk holds the present term and vote. */
  boolean hardStateDurable() {
    return !hardStateChanged && log.durableWrite() >= hardStateWrite;
  }

  /** Enters a higher term, in which no vote is given yet (§5.1). */
  void enterTerm(long higherTerm) {
    Check.that(higherTerm > term, "terms only rise");
    term = higherTerm;
    votedFor = HardState.NONE;
    hardStateChanged = true;
    forgetLeader();
  }

  /** Gives the one vote of this term (§5.2). */
  void voteFor(long candidate) {
    Check.that(votedFor == HardState.NONE, "one vote in a term");
    votedFor = candidate;
    hardStateChanged = true;
  }

  long leader() {
    return leader;
  }

  /** Takes note of this term's leader. */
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

  /**
   * Notes when the leader of this term was last known to lead; a leader hears itself through a
   * majority.
   */
  void leaderHeardAt(long nanos) {
    leaderContactNanos = nanos;
  }

  long leaderContactNanos() {
    return leaderContactNanos;
  }

  /**
   * Whether some other than a server has led within the minimum election timeout (dissertation
   * §4.2.3).
   */
  boolean leaderIsAliveBeside(long server) {
    return leader != HardState.NONE
        && leader != server
        && nowNanos - leaderContactNanos < timeouts.electionNanos();
  }

  /** The last index known to be committed in the cluster. */
  long commitIndex() {
    return commitIndex;
  }

  /** The last index known to be committed, and durable here too. */
  long committedHereIndex() {
    return committedHereIndex;
  }

  /** Raises commitIndex; a lower value changes nothing. */
  void commitTo(long index) {
    Check.that(index <= log.lastIndex(), "nothing beyond the log is committed");
    commitIndex = Math.max(commitIndex, index);
  }

  /** How long this server's disk takes for a write, for a message. */
  int diskMillis() {
    return (int) (log.writeNanos(nowNanos) / Timeouts.NANOS_PER_MILLI);
  }

  /** Whether the disk has room for no more than a few entries. */
  boolean diskFull() {
    return diskFull;
  }

  void diskFilled(long newSpareBytes) {
    diskFull = true;
    spareBytes = newSpareBytes;
  }

  void diskHasRoom() {
    diskFull = false;
  }

  /** Whether the disk has room for an entry; if so, reserves it from the rest of a full disk. */
  boolean takesRoomFor(Entry entry) {
    if (!diskFull) {
      return true;
    }
    if (entry.sizeBytes() > spareBytes) {
      return false;
    }
    spareBytes -= entry.sizeBytes();
    return true;
  }

  /** The newest durable snapshot, null if there is none. */
  @Nullable SnapshotMeta snapshot() {
    return snapshot;
  }

  /**
   * Notes a snapshot of this server's own state, and deletes log entries that are no longer needed
   * (§7).
   *
   * @param discardIndex the log keeps the entries after it
   */
  void snapshotTaken(SnapshotMeta meta, long discardIndex) {
    Check.that(meta.index() <= committedHereIndex, "only committed entries are in a snapshot");
    if (snapshot == null || meta.index() > snapshot.index()) {
      snapshot = meta;
    }
    if (discardIndex > log.start().index()) {
      log.discard(discardIndex);
      note(Mark.LOG_DISCARDED);
    }
  }

  /** Replaces the whole log and the state with a snapshot (§7). */
  void install(SnapshotMeta meta) {
    membership.replaced(meta, commitIndex);
    log.reset(meta);
    snapshot = meta;
    commitIndex = meta.index();
    committedHereIndex = meta.index();
    effects.restore(meta);
  }

  void note(Mark mark) {
    effects.observe(new Effect.Noted(mark));
  }

  void refuse(long request, Refusal reason) {
    effects.answer(new Effect.Refused(request, reason, leader));
  }

  /** The last entry, as requests for votes name it, is at least as up-to-date as ours (§5.4.1). */
  boolean isUpToDate(long lastLogIndex, long lastLogTerm) {
    long ownTerm = log.lastTerm();
    return lastLogTerm > ownTerm || (lastLogTerm == ownTerm && lastLogIndex >= log.lastIndex());
  }

  void startTurn(long newNowNanos) {
    Check.that(newNowNanos - nowNanos >= 0, "time never goes back");
    nowNanos = newNowNanos;
  }

  /**
   * Returns the effects of this turn.
   *
   * @param lackedIndex the first entry that some follower lacks
   */
  List<Effect> endTurn(long lackedIndex) {
    long index = Math.min(commitIndex, log.durableIndex());
    // A snapshot must not outlive the term in which its entries were known to be committed.
    if (index > committedHereIndex && hardStateDurable()) {
      committedHereIndex = index;
      effects.commit(index);
    }
    membership.endTurn(committedHereIndex);
    log.evict(commitIndex, lackedIndex);
    HardState hardState = hardStateChanged ? new HardState(term, votedFor) : null;
    List<Effect> decided = effects.endTurn(hardState, log, nowNanos);
    if (hardStateChanged) {
      hardStateWrite = log.lastWrite();
      hardStateChanged = false;
    }
    return decided;
  }
}
