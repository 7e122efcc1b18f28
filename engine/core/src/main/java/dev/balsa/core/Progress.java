package dev.balsa.core;

import java.util.List;

/**
 * The leader's replication state for one follower: nextIndex and matchIndex (Figure 2), and the
 * in-flight window (dissertation §10.2.1).
 *
 * <p>While streaming, the leader pipelines entries up to the window limit. A rejection or a timeout
 * switches to probing: the leader sends one empty AppendEntries at a time, repeated with each
 * heartbeat, until it finds an index at which the logs match. A follower that needs compacted
 * entries is sent a snapshot (§7), and no entries until that transfer finishes.
 */
final class Progress {
  /**
   * The maximum number of in-flight messages. For a slow follower, this produces larger batches
   * instead of more messages.
   */
  static final int IN_FLIGHT_MAX = 256;

  private final long member;
  private final long windowBytesMax;

  // RespondingFollowers exposes these fields to other threads without synchronization. Publishing a
  // status publishes the values of that turn; later values may or may not be visible.
  private long matchIndex;
  private long contactNanos;
  private boolean diskFull;

  /** The last time the follower made progress or had all committed entries. */
  private long advancedNanos;

  private boolean responded;
  private boolean disconnected;

  private boolean streaming = true;
  private boolean probeWanted;
  private long nextIndex;

  private final LongQueue inFlightEnds = new LongQueue();
  private final LongQueue inFlightSizes = new LongQueue();
  private long inFlightBytes;

  /**
   * The round in which streaming last resumed. Rejections up to this round may refer to messages
   * that were queued behind a lost one; acting on each of them would resend the window each time.
   */
  private long resumedRound = -1;

  private long diskNanos;

  /** The highest recent {@link #diskNanos}, and when it was reported. */
  private long peakDiskNanos;

  private long peakReportedNanos;

  private int priority;
  private long echoedRound;
  private long sentRound;
  private long sentCommit;
  private long sentDurable;
  private long awaitedIndex;

  private long installIndex;
  private long installRound = -1;

  /** The index of the snapshot from which the follower is catching up, or 0. */
  private long catchUpIndex;

  /** The number of missing entries above which the catch-up is abandoned, or 0 if not yet set. */
  private long backlogMax;

  private long readingFrom;
  private long emptyReadRound = -1;

  /** The entries that were read from disk but not yet sent. A leader never replaces its entries. */
  private List<Entry> readAhead = List.of();

  /**
   * Starts in streaming mode, assuming that the follower is up to date (Figure 2: nextIndex is
   * initialized to the leader's last log index + 1).
   */
  Progress(long member, long nextIndex, long nowNanos, long windowBytesMax) {
    this.member = member;
    this.nextIndex = nextIndex;
    this.contactNanos = nowNanos;
    this.windowBytesMax = windowBytesMax;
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

  boolean isStreaming() {
    return streaming;
  }

  boolean windowIsFull() {
    return inFlightBytes >= windowBytesMax || inFlightEnds.size() >= IN_FLIGHT_MAX;
  }

  boolean nothingInFlight() {
    return inFlightEnds.isEmpty();
  }

  boolean mayStream() {
    return streaming && !windowIsFull();
  }

  /** Returns whether the follower has not responded for at least the given duration. */
  boolean isUnresponsive(long nowNanos, long nanos) {
    return nowNanos - contactNanos >= nanos;
  }

  /** Returns the follower's priority, or 0 if it has not reported one. */
  int priority() {
    return priority;
  }

  void setPriority(int newPriority) {
    priority = newPriority;
  }

  long contactNanos() {
    return contactNanos;
  }

  long echoedRound() {
    return echoedRound;
  }

  /**
   * Records a response. Any response in the current term shows that the follower is reachable and
   * recognizes this leader.
   */
  void recordResponse(long nowNanos, long commitIndex, Message.AppendEntriesResponse response) {
    if (!responded || matchIndex >= commitIndex) {
      advancedNanos = nowNanos;
    }
    responded = true;
    disconnected = false;
    contactNanos = nowNanos;
    diskFull = response.diskFull();
    echoedRound = Math.max(echoedRound, response.round());
  }

  void recordDisconnection() {
    disconnected = true;
  }

  /** Returns whether the follower's connection has closed since its last response. */
  boolean isDisconnected() {
    return disconnected;
  }

  boolean hasResponded() {
    return responded;
  }

  /** Returns the status for observers. May be called from any thread. */
  FollowerStatus status() {
    long stuckNanos = Math.max(0, contactNanos - advancedNanos);
    return new FollowerStatus(member, matchIndex, diskFull, stuckNanos / Timeouts.NANOS_PER_MILLI);
  }

  /** Returns the last reported disk write latency. */
  long diskNanos() {
    return diskNanos;
  }

  void recordDiskLatency(int millis, long nowNanos, long halfLifeNanos) {
    diskNanos = millis * Timeouts.NANOS_PER_MILLI;
    if (diskNanos >= recentDiskNanos(nowNanos, halfLifeNanos)) {
      peakDiskNanos = diskNanos;
      peakReportedNanos = nowNanos;
    }
  }

  /**
   * Returns the last reported disk write latency, or a higher earlier one, halved for each
   * half-life since its report. The last one alone would hide a stall as soon as it ends, because
   * the response that waited for the stalled write has the latency from before it.
   */
  long recentDiskNanos(long nowNanos, long halfLifeNanos) {
    long halvings = Math.min((nowNanos - peakReportedNanos) / halfLifeNanos, Long.SIZE - 1);
    return Math.max(diskNanos, peakDiskNanos >> halvings);
  }

  boolean diskFull() {
    return diskFull;
  }

  /** Returns whether a probe or a heartbeat is due. */
  boolean isDue(long round) {
    return probeWanted || sentRound < round;
  }

  /** Returns whether the follower has been sent all committed entries but not the commit index. */
  boolean lacksCommit(long commitIndex) {
    return streaming && sentCommit < commitIndex && nextIndex > commitIndex;
  }

  /** Records that a client of the follower is waiting for the entry at the index to commit. */
  void awaits(long index) {
    awaitedIndex = Math.max(awaitedIndex, index);
  }

  /** Returns the highest index for which a client of the follower has waited. */
  long awaitedIndex() {
    return awaitedIndex;
  }

  /**
   * Returns whether a waiting client of the follower may need the given commit index or durable
   * index, because nothing that was sent lets the follower commit as far.
   */
  boolean needs(long index) {
    return Math.max(sentCommit, sentDurable) < Math.min(awaitedIndex, index);
  }

  void sentDurable(long index) {
    sentDurable = Math.max(sentDurable, index);
  }

  void sentEmpty(long round, long commitIndex) {
    probeWanted = false;
    sentRound = round;
    sentCommit = commitIndex;
  }

  void sentEntries(long lastIndex, long bytes, long round, long commitIndex) {
    inFlightEnds.add(lastIndex);
    inFlightSizes.add(bytes);
    inFlightBytes += bytes;
    nextIndex = lastIndex + 1;
    sentRound = round;
    sentCommit = commitIndex;
  }

  /**
   * Handles a success: the logs match at {@code prevLogIndex}, and the follower's log is durable up
   * to {@code match}. A delayed success remains valid, so it needs no special handling. Returns
   * whether streaming resumed, which requires that the missing entries have not been compacted.
   */
  boolean accepted(long prevLogIndex, long match, long startIndex) {
    if (match > matchIndex) {
      advancedNanos = contactNanos;
      installRound = -1;
    }
    matchIndex = Math.max(matchIndex, match);
    while (!inFlightEnds.isEmpty() && inFlightEnds.first() <= matchIndex) {
      inFlightEnds.removeFirst();
      inFlightBytes -= inFlightSizes.removeFirst();
    }
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    if (isInstalling()) {
      if (matchIndex < installIndex) {
        return false;
      }
      installIndex = 0;
    }
    long agreed = Math.max(prevLogIndex, matchIndex);
    if (streaming || agreed < nextIndex - 1 || agreed < startIndex) {
      return false;
    }
    nextIndex = agreed + 1;
    streaming = true;
    probeWanted = false;
    resumedRound = sentRound;
    return true;
  }

  /**
   * Handles a rejection: the logs differ at its {@code prevLogIndex} and cannot match above its
   * hint. Returns false if the rejection is stale.
   */
  boolean rejected(Message.AppendEntriesResponse rejection, RaftLog log) {
    long prevLogIndex = rejection.prevLogIndex();
    boolean late =
        isInstalling()
            || rejection.round() <= resumedRound
            || prevLogIndex <= matchIndex
            || prevLogIndex >= nextIndex
            || (!streaming && prevLogIndex != nextIndex - 1);
    if (late) {
      return false;
    }
    long below = Math.min(rejection.hintIndex(), prevLogIndex - 1);
    probe(log.lastIndexUpTo(below, rejection.hintTerm()) + 1);
    return true;
  }

  /** Returns whether a snapshot is in flight. */
  boolean isInstalling() {
    return installIndex > 0;
  }

  /**
   * Handles a snapshot of the leader, and returns the index after which entries must be retained
   * for a follower that is receiving an earlier one or catching up from it. Without these entries,
   * the follower would need another transfer, during which the same could happen again.
   *
   * <p>A catch-up is abandoned if the follower stops responding, if its backlog doubles, or if the
   * leader needs the disk space. So is that of a follower with a full disk, which may have room
   * only for a later, smaller snapshot.
   */
  long neededIndex(Event.SnapshotTaken taken, boolean responds) {
    if (isInstalling()) {
      return installIndex;
    }
    long reached = Math.max(matchIndex, catchUpIndex);
    long backlog = taken.meta().index() - reached;
    boolean mayRetain = responds && !diskFull && !taken.needsSpace();
    if (catchUpIndex > 0 && mayRetain && reached < taken.discardIndex()) {
      backlogMax = backlogMax == 0 ? 2 * backlog : backlogMax;
      if (backlog <= backlogMax) {
        return reached;
      }
    }
    catchUpIndex = 0;
    return Long.MAX_VALUE;
  }

  /** Returns the first index that the follower is not known to have. */
  long firstMissingIndex() {
    return Math.max(matchIndex, installIndex) + 1;
  }

  /** Returns whether a snapshot may be sent: one at a time, and one per round without progress. */
  boolean mayInstall(long round) {
    return !isInstalling() && installRound < round;
  }

  /** Records the start of a snapshot transfer. */
  void install(long index, long round) {
    probe(matchIndex + 1);
    probeWanted = false;
    installIndex = index;
    installRound = round;
    catchUpIndex = index;
    backlogMax = 0;
  }

  /**
   * Records the end of a snapshot transfer, and returns whether the leader was still waiting for
   * it.
   */
  boolean installEnded(long index, boolean arrived) {
    if (!isInstalling()) {
      return false;
    }
    catchUpIndex = arrived ? index : 0;
    probe(arrived ? index + 1 : matchIndex + 1);
    return true;
  }

  /** Switches to probing at the given index, but not below matchIndex + 1. */
  void probe(long index) {
    streaming = false;
    probeWanted = true;
    installIndex = 0;
    nextIndex = Math.max(matchIndex + 1, index);
    inFlightEnds.clear();
    inFlightSizes.clear();
    inFlightBytes = 0;
    readAhead = List.of();
  }

  /**
   * Returns whether entries may be read from disk: one read at a time, and after an empty result,
   * one per round.
   */
  boolean mayRead(long round) {
    return readingFrom == 0 && emptyReadRound < round;
  }

  void reading() {
    readingFrom = nextIndex;
  }

  /** Records a completed disk read, and returns whether it is the pending one. */
  boolean readArrived(long fromIndex) {
    if (readingFrom != fromIndex) {
      return false;
    }
    readingFrom = 0;
    return true;
  }

  void readWasEmpty(long round) {
    emptyReadRound = round;
  }

  void setReadAhead(List<Entry> entries) {
    readAhead = entries;
  }

  /**
   * Removes and returns as many entries that were read ahead as fit in {@code bytesMax}, but at
   * least one. Returns none if they do not start at nextIndex, which a delayed response may have
   * advanced.
   */
  List<Entry> takeReadAhead(int bytesMax) {
    List<Entry> entries = readAhead;
    readAhead = List.of();
    if (entries.isEmpty() || entries.get(0).index() != nextIndex) {
      return List.of();
    }
    long bytes = entries.get(0).sizeBytes();
    for (int count = 1; count < entries.size(); count++) {
      bytes += entries.get(count).sizeBytes();
      if (bytes > bytesMax) {
        readAhead = List.copyOf(entries.subList(count, entries.size()));
        return entries.subList(0, count);
      }
    }
    return entries;
  }
}
