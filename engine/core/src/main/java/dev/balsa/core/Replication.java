package dev.balsa.core;

import java.util.List;
import java.util.Objects;

/**
 * Sends entries, probes and snapshots from the leader to its followers (§5.3, §7, dissertation
 * §10.2.1).
 */
final class Replication {
  /*
   * Implementation note: commits. The commit index is piggybacked on the next entries or heartbeat,
   * so a stream of writes needs no extra messages. If nothing is sent within a short delay, an
   * empty AppendEntries carries it, for the benefit of follower reads. A follower whose clients are
   * waiting for a commit receives it immediately. If that follower and the leader are a quorum, it
   * receives the leader's durable index, which is known a round trip earlier. While commits are
   * prompt, all followers count as waiting (docs/design/consensus.md#commits-at-a-follower).
   */

  /** The maximum time that a commit index waits to be piggybacked. */
  private static final long COMMIT_DELAY_NANOS = Timeouts.NANOS_PER_MILLI;

  /**
   * A read of the log waits for up to two writes of the leader. With the size of four, a follower
   * gains on the leader about as fast as the log grows.
   */
  private static final int WRITES_PER_READ = 4;

  /** Limits the memory for one read, and the time for which it delays the next write. */
  private static final long MESSAGES_PER_READ_MAX = 8;

  private final State state;
  private final RaftLog log;
  private final DiskSpaceRules space;
  private final PromptCommits promptCommits;
  private boolean commitWaits;
  private long commitDeadlineNanos;
  private long announcedDurableIndex;

  Replication(State state, DiskSpaceRules space) {
    this.state = state;
    this.space = space;
    this.log = state.log();
    this.promptCommits = new PromptCommits(state.settings().promptCommitsMax(), COMMIT_DELAY_NANOS);
  }

  /**
   * Sends the messages that are due.
   *
   * @param sendCommit whether to send the commit index to all followers immediately
   * @param uncommittedBytes the size of the leader's uncommitted entries
   */
  void replicate(ProgressTracker followers, long round, boolean sendCommit, long uncommittedBytes) {
    if (promptCommits.update(state.nowNanos(), state.commitIndex(), log.lastIndex())) {
      followers.allAwait(state.commitIndex());
    }
    boolean commitDue = sendCommit || (commitWaits && state.nowNanos() - commitDeadlineNanos >= 0);
    boolean someLackCommit = false;
    // Entries that are read ahead borrow the memory that the uncommitted ones leave unused.
    long spareBytes = state.settings().uncommittedBytesMax() - uncommittedBytes;
    for (int i = 0; i < followers.size(); i++) {
      spareBytes -= followers.at(i).coldRead().bytes();
    }
    for (int i = 0; i < followers.size(); i++) {
      Progress follower = followers.at(i);
      spareBytes += follower.coldRead().bytes();
      replicate(follower, round, commitDue, readBytesMax(uncommittedBytes, spareBytes));
      if (follower.coldRead().bytes() > spareBytes) {
        follower.coldRead().discard();
      }
      spareBytes -= follower.coldRead().bytes();
      someLackCommit |= follower.lacksCommit(state.commitIndex());
    }
    if (someLackCommit && !commitWaits) {
      commitDeadlineNanos = state.nowNanos() + COMMIT_DELAY_NANOS;
    }
    commitWaits = someLackCommit;
  }

  /**
   * Returns whether the commit index must be sent to some follower at {@link #commitDeadlineNanos}.
   */
  boolean commitWaits() {
    return commitWaits;
  }

  long commitDeadlineNanos() {
    return commitDeadlineNanos;
  }

  /** Returns the highest durable index that was sent. A follower may have committed up to it. */
  long announcedDurableIndex() {
    return announcedDurableIndex;
  }

  private void replicate(Progress follower, long round, boolean commitDue, int readBytesMax) {
    if (follower.isStreaming()
        && !follower.inFlight().isEmpty()
        && state.nowNanos() - follower.contact().lastNanos() >= state.timeouts().electionNanos()) {
      state.note(RarePath.FOLLOWER_SILENT);
      // A timeout does not prove that entries were lost; only a rejection of this probe does.
      follower.probe(follower.nextIndex());
    }
    if (follower.nextIndex() <= log.start().index() && follower.mayInstall(round)) {
      SnapshotMeta snapshot = Objects.requireNonNull(state.snapshot());
      state.note(RarePath.SNAPSHOT_NEEDED);
      follower.install(snapshot.index(), round);
      state.effects().sendSnapshot(follower.member(), snapshot);
    }
    int batchBytesMax = state.settings().appendBytesMax();
    while (follower.mayStream()
        && space.mayStream(follower)
        && follower.nextIndex() > log.start().index()
        && follower.nextIndex() <= log.lastIndex()) {
      List<Entry> readAhead = follower.coldRead().take(follower.nextIndex(), batchBytesMax);
      if (!readAhead.isEmpty()) {
        sendEntries(follower, readAhead, round);
      } else if (follower.nextIndex() >= log.firstRecentIndex()) {
        sendEntries(follower, log.slice(follower.nextIndex(), batchBytesMax), round);
      } else {
        readCold(follower, readBytesMax, round);
        break;
      }
    }
    long commitIndex = state.commitIndex();
    boolean sendCommit =
        follower.lacksCommit(commitIndex) && (commitDue || follower.notice().needs(commitIndex));
    boolean sendDurable = follower.notice().needs(durableIndexFor(follower, 0));
    if (follower.isDue(round) || sendCommit || sendDurable) {
      state.effects().send(appendEntries(follower, List.of(), round));
      follower.sentEmpty(round, state.commitIndex());
    }
  }

  /**
   * Returns the durable index to send with a number of entries, or 0 if the follower must wait for
   * the commit index. All later reads wait until the announced entries commit, so the leader
   * announces only what the follower needs and can be expected to store soon.
   */
  private long durableIndexFor(Progress follower, int entries) {
    long index = Math.min(log.durableIndex(), follower.notice().awaitedIndex());
    index = Math.min(index, follower.nextIndex() - 1 + entries);
    boolean commitsThere =
        index > state.commitIndex()
            && follower.isStreaming()
            && !follower.disk().isFull()
            && follower.disk().latencyNanos() < state.timeouts().electionNanos()
            && log.configurations().latestIndex() <= state.commitIndex()
            && state.isQuorumWith(follower.member());
    return commitsThere ? index : 0;
  }

  /** Returns the size of a read: one message, or more if the log could grow faster than that. */
  private int readBytesMax(long uncommittedBytes, long spareBytes) {
    Settings settings = state.settings();
    long wanted = WRITES_PER_READ * Math.max(uncommittedBytes, log.unsyncedBytes());
    long limit = Math.min(MESSAGES_PER_READ_MAX * settings.appendBytesMax(), spareBytes);
    return (int) Math.max(settings.appendBytesMax(), Math.min(wanted, limit));
  }

  private void readCold(Progress follower, int bytesMax, long round) {
    if (follower.coldRead().mayStart(round)) {
      state.note(RarePath.COLD_READ);
      follower.coldRead().started(follower.nextIndex(), bytesMax);
      state
          .effects()
          .readLog(new Effect.ReadLog(follower.member(), follower.nextIndex(), bytesMax));
    }
  }

  /** Handles entries read from disk. */
  void logRead(Progress follower, Event.LogRead read, long round) {
    if (!follower.coldRead().arrived(read.fromIndex())) {
      state.note(RarePath.COLD_READ_LATE);
      return;
    }
    List<Entry> entries = read.entries();
    if (entries.isEmpty()) {
      state.note(RarePath.COLD_READ_EMPTY);
      // If the entries were compacted, the reads that follow the snapshot must not be delayed.
      if (read.fromIndex() > log.start().index()) {
        follower.coldRead().wasEmpty(round);
      }
      return;
    }
    Entry last = entries.get(entries.size() - 1);
    // The log may have been truncated and extended during the read.
    if (!follower.mayStream()
        || follower.nextIndex() != read.fromIndex()
        || read.fromIndex() <= log.start().index()
        || !log.holds(last.index(), last.term())) {
      state.note(RarePath.COLD_READ_LATE);
      return;
    }
    follower.coldRead().keep(entries);
    sendEntries(
        follower,
        follower.coldRead().take(follower.nextIndex(), state.settings().appendBytesMax()),
        round);
  }

  private void sendEntries(Progress follower, List<Entry> entries, long round) {
    state.effects().send(appendEntries(follower, entries, round));
    long last = entries.get(entries.size() - 1).index();
    long bytes = Entry.sizeBytes(entries);
    boolean wasEmpty = follower.inFlight().isEmpty();
    follower.sentEntries(last, bytes, round, state.commitIndex());
    if (follower.inFlight().isFull() && !wasEmpty) {
      state.note(RarePath.FOLLOWER_WINDOW_FULL);
    }
  }

  private Message appendEntries(Progress follower, List<Entry> entries, long round) {
    long before = follower.nextIndex() - 1;
    // Probe a follower that needs a snapshot at index 0, where all logs match.
    long prevLogIndex = before < log.start().index() ? 0 : before;
    long prevLogTerm = prevLogIndex == 0 ? 0 : log.termOf(prevLogIndex);
    long durableIndex = durableIndexFor(follower, entries.size());
    follower.notice().sentDurable(durableIndex);
    announcedDurableIndex = Math.max(announcedDurableIndex, durableIndex);
    return new Message.AppendEntries(
        state.id(),
        follower.member(),
        state.term(),
        prevLogIndex,
        prevLogTerm,
        entries,
        state.commitIndex(),
        round,
        follower.matchIndex(),
        durableIndex);
  }
}
