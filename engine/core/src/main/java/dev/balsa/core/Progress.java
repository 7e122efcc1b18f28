package dev.balsa.core;

/**
 * A leader's view of one follower: nextIndex and matchIndex of Figure 2, and how much is on its way
 * (dissertation §10.2.1).
 *
 * <p>While streaming, entries follow each other without waiting for answers, as far as the window
 * allows. An answer that shows a gap or a difference, or silence, leads back to probing: one
 * question at a time, without entries, asked again with each heartbeat, until the logs are known to
 * agree somewhere. A follower that needs entries the log no longer holds gets a snapshot (§7), and
 * nothing else until that transfer has ended.
 */
final class Progress {
  /**
   * Messages on their way at most; with a slow follower it makes batches grow instead of the number
   * of messages.
   */
  static final int IN_FLIGHT_MAX = 256;

  private final long member;
  private final long windowBytesMax;

  // HeardFollowers shows these to other threads while the leader goes on. A thread that passes a
  // status on publishes the values of its turn; later values may be visible or not.
  private long matchIndex;
  private long contactNanos;
  private boolean diskFull;

  /** When it last got further, or lacked nothing that was committed. */
  private long advancedNanos;

  private boolean answered;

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
  private long promisedNanos;
  private int priority;
  private long echoedRound;
  private long sentRound;
  private long sentCommit;
  private long awaitedIndex;

  private long installIndex;
  private long installRound = -1;

  private long readingFrom;
  private long emptyReadRound = -1;

  /**
   * A new leader hopes that everyone has all it has (Figure 2: nextIndex starts after its last
   * entry).
   */
  Progress(long member, long nextIndex, long nowNanos, long windowBytesMax) {
    this.member = member;
    this.nextIndex = nextIndex;
    this.contactNanos = nowNanos;
    this.promisedNanos = nowNanos;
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

  /** Whether entries may be sent now. */
  boolean mayStream() {
    return streaming && !windowIsFull();
  }

  /** Whether it has not been heard for a length of time. */
  boolean isSilent(long nowNanos, long nanos) {
    return nowNanos - contactNanos >= nanos;
  }

  /** Until then at least, by the leader's clock, it votes for no other server. */
  long promisedNanos() {
    return promisedNanos;
  }

  void promised(long untilNanos) {
    if (untilNanos - promisedNanos > 0) {
      promisedNanos = untilNanos;
    }
  }

  /** How much it should lead, 0 as long as it has not said. */
  int priority() {
    return priority;
  }

  void hasPriority(int newPriority) {
    priority = newPriority;
  }

  long contactNanos() {
    return contactNanos;
  }

  long echoedRound() {
    return echoedRound;
  }

  /**
   * Any answer of the current term shows that the follower is there and takes us for the leader of
   * its term.
   */
  void heard(long nowNanos, long commitIndex, Message.AppendEntriesResponse answer) {
    if (!answered || matchIndex >= commitIndex) {
      advancedNanos = nowNanos;
    }
    answered = true;
    contactNanos = nowNanos;
    diskFull = answer.diskFull();
    diskNanos = answer.diskMillis() * Timeouts.NANOS_PER_MILLI;
    echoedRound = Math.max(echoedRound, answer.round());
  }

  /** Whether it has answered this leader. */
  boolean hasAnswered() {
    return answered;
  }

  /** The status for observers. For any thread. */
  FollowerStatus status() {
    long stuckNanos = Math.max(0, contactNanos - advancedNanos);
    return new FollowerStatus(member, matchIndex, diskFull, stuckNanos / Timeouts.NANOS_PER_MILLI);
  }

  /** How long its disk takes for a write, as it last said. */
  long diskNanos() {
    return diskNanos;
  }

  /** Whether it has said that it has no room for more entries. */
  boolean diskFull() {
    return diskFull;
  }

  /** Whether a message without entries is due: to ask, or to start a round. */
  boolean isDue(long round) {
    return probeWanted || sentRound < round;
  }

  /** Whether it has been sent all committed entries, but not the commit index. */
  boolean lacksCommit(long commitIndex) {
    return streaming && sentCommit < commitIndex && nextIndex > commitIndex;
  }

  /** Clients of the follower wait for the commit of an entry. */
  void awaits(long index) {
    awaitedIndex = index;
  }

  /** Whether clients of the follower may wait for a commit that it has not been told of. */
  boolean awaitsCommit() {
    return sentCommit < awaitedIndex;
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
   * The logs agree at {@code prevLogIndex}, and up to {@code match} the follower's is durable. Late
   * answers are true for ever, so they need no special care. Returns whether probing has ended; for
   * that the log must still hold the entries that the follower lacks.
   */
  boolean accepted(long prevLogIndex, long match, long startIndex) {
    if (match > matchIndex) {
      advancedNanos = contactNanos;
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
   * Handles a rejection: the logs differ at its {@code prevLogIndex} and cannot agree above its
   * hint. Returns false if the rejection is outdated.
   */
  boolean refused(Message.AppendEntriesResponse rejection, RaftLog log) {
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

  /** Whether a snapshot is on its way. */
  boolean isInstalling() {
    return installIndex > 0;
  }

  /** The follower needs the entries after this index next, once the snapshot has arrived. */
  long neededIndex() {
    return isInstalling() ? installIndex : Long.MAX_VALUE;
  }

  /** The first entry that it lacks, as far as is known. */
  long lackedIndex() {
    return Math.max(matchIndex, installIndex) + 1;
  }

  /** Whether a snapshot may be sent: one at a time, and one in a round. */
  boolean mayInstall(long round) {
    return !isInstalling() && installRound < round;
  }

  /** A snapshot is being sent. */
  void install(long index, long round) {
    probe(matchIndex + 1);
    probeWanted = false;
    installIndex = index;
    installRound = round;
  }

  /** The transfer of a snapshot has ended. Returns whether the leader still waited for it. */
  boolean installEnded(long index, boolean arrived) {
    if (!isInstalling()) {
      return false;
    }
    probe(arrived ? index + 1 : matchIndex + 1);
    return true;
  }

  /** Stops streaming and starts to ask, at or above the match index. */
  void probe(long index) {
    streaming = false;
    probeWanted = true;
    installIndex = 0;
    nextIndex = Math.max(matchIndex + 1, index);
    inFlightEnds.clear();
    inFlightSizes.clear();
    inFlightBytes = 0;
  }

  /**
   * Whether entries may be asked from disk: one request at a time, and after an empty answer one in
   * a round.
   */
  boolean mayRead(long round) {
    return readingFrom == 0 && emptyReadRound < round;
  }

  void reading() {
    readingFrom = nextIndex;
  }

  /** Takes note of an answer from disk. Returns whether it is the one that was asked for. */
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
}
