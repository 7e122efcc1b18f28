package dev.balsa.core;

/**
 * The leader's replication state for one follower: nextIndex and matchIndex (Figure 2), and the
 * {@link Mode} in which it sends entries. The parts that have rules of their own are separate
 * types.
 */
final class Progress {
  /**
   * What the leader sends to the follower.
   *
   * <pre>
   * STREAM   -> PROBE      a rejection, or a timeout with entries in flight
   * PROBE    -> STREAM     a success just before nextIndex, if the log still has that entry
   * any      -> SNAPSHOT   the log no longer has the entry at nextIndex
   * SNAPSHOT -> PROBE      the transfer ends, or the follower acknowledges the snapshot's index
   * </pre>
   */
  enum Mode {
    /** One empty AppendEntries at a time, repeated with each heartbeat, until the logs match. */
    PROBE,
    /** Entries, pipelined up to the limit of {@link InFlight} (dissertation §10.2.1). */
    STREAM,
    /** A snapshot (§7), and no entries until its transfer finishes. */
    SNAPSHOT
  }

  private final long member;
  private final InFlight inFlight;
  private final Contact contact;
  private final FollowerDisk disk = new FollowerDisk();
  private final CommitNotice notice = new CommitNotice();
  private final SnapshotTail snapshot = new SnapshotTail();
  private final ColdRead coldRead = new ColdRead();

  private Mode mode = Mode.STREAM;

  /** The highest index that is known to be durable on the follower. */
  private long matchIndex;

  /** While streaming, the entry after those in flight. Otherwise, a guess that a probe tests. */
  private long nextIndex;

  /** Whether a probe must be sent before the next heartbeat. True only while probing. */
  private boolean probeWanted;

  /** The round of the last AppendEntries. */
  private long sentRound;

  /**
   * The round in which streaming last resumed. Rejections up to this round may refer to messages
   * that were queued behind a lost one; acting on each of them would resend the window each time.
   */
  private long resumedRound = -1;

  /** The follower's priority, or 0 if it has not reported one. */
  private int priority;

  /**
   * Starts in streaming mode, assuming that the follower is up to date (Figure 2: nextIndex is
   * initialized to the leader's last log index + 1).
   */
  Progress(long member, long nextIndex, long nowNanos, long windowBytesMax) {
    this.member = member;
    this.nextIndex = nextIndex;
    this.contact = new Contact(nowNanos);
    this.inFlight = new InFlight(windowBytesMax);
  }

  long member() {
    return member;
  }

  long nextIndex() {
    return nextIndex;
  }

  long matchIndex() {
    return matchIndex;
  }

  InFlight inFlight() {
    return inFlight;
  }

  Contact contact() {
    return contact;
  }

  FollowerDisk disk() {
    return disk;
  }

  CommitNotice notice() {
    return notice;
  }

  ColdRead coldRead() {
    return coldRead;
  }

  int priority() {
    return priority;
  }

  void setPriority(int newPriority) {
    priority = newPriority;
  }

  boolean isStreaming() {
    return mode == Mode.STREAM;
  }

  boolean mayStream() {
    return isStreaming() && !inFlight.isFull();
  }

  /**
   * Returns the status for observers. Any thread may call this without synchronization: publishing
   * a status publishes the values of that turn, and later values may or may not be visible.
   */
  FollowerStatus status() {
    long stuckMillis = contact.stuckNanos() / Timeouts.NANOS_PER_MILLI;
    return new FollowerStatus(member, matchIndex, disk.isFull(), stuckMillis);
  }

  /** Returns whether a probe or a heartbeat is due. */
  boolean isDue(long round) {
    return probeWanted || sentRound < round;
  }

  /** Returns whether the follower has been sent all committed entries but cannot commit them. */
  boolean lacksCommit(long commitIndex) {
    return isStreaming() && !notice.covers(commitIndex) && nextIndex > commitIndex;
  }

  void sentEmpty(long round, long commitIndex) {
    probeWanted = false;
    sentRound = round;
    notice.sentCommit(commitIndex);
  }

  void sentEntries(long lastIndex, long bytes, long round, long commitIndex) {
    inFlight.add(lastIndex, bytes);
    nextIndex = lastIndex + 1;
    sentRound = round;
    notice.sentCommit(commitIndex);
  }

  /**
   * Handles a success: the logs match at {@code prevLogIndex}, and the follower's log is durable up
   * to {@code match}. A delayed success remains valid, so it needs no special handling. Returns
   * whether streaming resumed, which requires that the missing entries have not been compacted.
   */
  boolean accepted(long prevLogIndex, long match, long startIndex) {
    if (match > matchIndex) {
      contact.advanced();
      snapshot.allowTransfer();
    }
    matchIndex = Math.max(matchIndex, match);
    inFlight.removeThrough(matchIndex);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    if (mode == Mode.SNAPSHOT && matchIndex >= snapshot.sendingIndex()) {
      become(Mode.PROBE);
    }
    long agreed = Math.max(prevLogIndex, matchIndex);
    if (mode != Mode.PROBE || agreed < nextIndex - 1 || agreed < startIndex) {
      return false;
    }
    nextIndex = agreed + 1;
    become(Mode.STREAM);
    resumedRound = sentRound;
    return true;
  }

  /**
   * Handles a rejection: the logs differ at its {@code prevLogIndex} and cannot match above its
   * hint. Returns false if the rejection is stale.
   */
  boolean rejected(Message.AppendEntriesResponse rejection, RaftLog log) {
    long prevLogIndex = rejection.prevLogIndex();
    boolean isExpected =
        switch (mode) {
          case STREAM -> prevLogIndex < nextIndex;
          case PROBE -> prevLogIndex == nextIndex - 1;
          case SNAPSHOT -> false;
        };
    if (!isExpected || rejection.round() <= resumedRound || prevLogIndex <= matchIndex) {
      return false;
    }
    long below = Math.min(rejection.hintIndex(), prevLogIndex - 1);
    probe(log.lastIndexUpTo(below, rejection.hintTerm()) + 1);
    return true;
  }

  /** Switches to probing at the given index, but not below matchIndex + 1. */
  void probe(long index) {
    become(Mode.PROBE);
    probeWanted = true;
    nextIndex = Math.max(matchIndex + 1, index);
  }

  /** Returns whether a snapshot may be sent: one at a time, and one per round without progress. */
  boolean mayInstall(long round) {
    return mode != Mode.SNAPSHOT && snapshot.mayStart(round);
  }

  /** Records the start of a snapshot transfer. */
  void install(long index, long round) {
    become(Mode.SNAPSHOT);
    nextIndex = matchIndex + 1;
    snapshot.started(index, round);
  }

  /**
   * Records the end of a snapshot transfer, and returns whether the leader was still waiting for
   * it.
   */
  boolean installEnded(long index, boolean arrived) {
    if (mode != Mode.SNAPSHOT) {
      return false;
    }
    snapshot.catchUpFrom(arrived ? index : 0);
    probe(arrived ? index + 1 : matchIndex + 1);
    return true;
  }

  /** Changes the mode, and forgets what belonged to the previous one. */
  private void become(Mode next) {
    mode = next;
    probeWanted = false;
    inFlight.clear();
    coldRead.discard();
    snapshot.stopSending();
  }

  /**
   * Handles a snapshot of the leader, and returns the index after which entries must be retained
   * for this follower. A follower with a full disk may have room only for a later, smaller
   * snapshot, so none are retained for it.
   */
  long neededIndex(Event.SnapshotTaken taken, boolean responds) {
    return mode == Mode.SNAPSHOT
        ? snapshot.sendingIndex()
        : snapshot.neededIndex(taken, matchIndex, responds && !disk.isFull());
  }

  /** Returns the first index that the follower is not known to have. */
  long firstMissingIndex() {
    return Math.max(matchIndex, snapshot.sendingIndex()) + 1;
  }
}
