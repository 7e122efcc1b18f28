package dev.balsa.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The core's view of the log (Figure 2): the terms of all entries, a cache of recent entries, and
 * the durable index.
 */
final class RaftLog {
  /*
   * Implementation note: durability. Entries are persisted in numbered writes, at most one per
   * turn, and a write may complete many turns later. By then, a new leader may have truncated the
   * written entries and appended others at the same indexes, which the completion must not mark as
   * durable. Each in-flight write therefore records the last index that it makes durable, and
   * truncating at i lowers all of these, and the durable index, to at most i - 1. This is
   * sufficient because entries before the truncation point are unchanged and writes complete in
   * order.
   */

  private static final int INITIAL_CAPACITY = 64;

  /**
   * The divisor that gives the share of the cache that is retained even if no follower needs it.
   */
  private static final int RETAINED_DIVISOR = 64;

  private final TermRuns terms;
  private final ConfigurationHistory configurations;
  private LogId start;
  private boolean startChanged;
  private final long recentBytesMax;
  private final long keptBytes;

  /**
   * A ring buffer: entry i is in slot i modulo the length, for i from {@code firstRecentIndex} to
   * {@code lastIndex}.
   */
  private @Nullable Entry[] recent = new @Nullable Entry[INITIAL_CAPACITY];

  private long firstRecentIndex;
  private long lastIndex;
  private long recentBytes;

  private long firstUnwrittenIndex;
  private long durableIndex;
  private long durableWrite;
  private final LongQueue endsInFlight = new LongQueue();
  private final LongQueue startsInFlightNanos = new LongQueue();
  private final LongQueue sizesInFlight = new LongQueue();
  private long unsyncedBytes;
  private long diskFreeNanos;

  /** The highest recent write latency, which decays by one eighth with each write. */
  private long slowWriteNanos;

  private List<Entry> sliced = List.of();

  /**
   * Creates a log from the recovered state.
   *
   * @param initial the cluster's initial configuration
   */
  RaftLog(Configuration initial, Recovered recovered, long recentBytesMax) {
    this.terms = new TermRuns(recovered.terms());
    this.configurations = new ConfigurationHistory(initial, recovered);
    this.start = recovered.start();
    this.recentBytesMax = recentBytesMax;
    this.keptBytes = recentBytesMax / RETAINED_DIVISOR;
    this.lastIndex = recovered.lastIndex() - recovered.recent().size();
    this.firstRecentIndex = lastIndex + 1;
    for (Entry entry : recovered.recent()) {
      cache(entry);
    }
    this.durableIndex = lastIndex;
    this.firstUnwrittenIndex = lastIndex + 1;
    evict(lastIndex, 1);
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return termOf(lastIndex);
  }

  ConfigurationHistory configurations() {
    return configurations;
  }

  /** Returns the last discarded entry. */
  LogId start() {
    return start;
  }

  /** Returns whether a new log start has yet to be written. */
  boolean startChanged() {
    return startChanged;
  }

  /** Returns the term of an entry in the log or of the last discarded entry; 0 for index 0. */
  long termOf(long index) {
    Check.that(index >= start.index() && index <= lastIndex, "index is outside the log");
    return index == start.index() ? start.term() : terms.termOf(index);
  }

  /**
   * Returns whether the log contains an entry with the given index and term. Index 0 with term 0
   * always matches. Discarded entries also match: they are committed, so every leader has them, and
   * treating them as conflicts would truncate committed entries.
   */
  boolean holds(long index, long term) {
    return index >= 0 && index <= lastIndex && (index < start.index() || termOf(index) == term);
  }

  /** Returns the highest index up to {@code atMost} whose term is at most {@code term}. */
  long lastIndexUpTo(long atMost, long term) {
    return terms.lastIndexUpTo(Math.min(atMost, lastIndex), term);
  }

  /** Returns the index of the first cached entry. Earlier entries are only on disk. */
  long firstRecentIndex() {
    return firstRecentIndex;
  }

  Entry recent(long index) {
    Entry entry = recent[slot(index)];
    if (entry == null || entry.index() != index) {
      throw new IllegalStateException("entry is not in the in-memory cache");
    }
    return entry;
  }

  void append(Entry entry) {
    Check.that(entry.index() == lastIndex + 1, "log indexes must be contiguous");
    Check.that(entry.term() >= lastTerm(), "terms in the log must not decrease");
    terms.append(entry.index(), entry.term());
    if (entry.kind() == EntryKind.CONFIGURATION) {
      configurations.append(entry.index(), entry.configuration());
    }
    cache(entry);
  }

  /**
   * Deletes the entry at the index and all that follow it (§5.3). Returns whether any of them were
   * in an in-flight write.
   */
  boolean truncate(long fromIndex) {
    Check.that(fromIndex > 0 && fromIndex <= lastIndex, "truncation index is outside the log");
    while (lastIndex >= Math.max(fromIndex, firstRecentIndex)) {
      recentBytes -= recent(lastIndex).sizeBytes();
      recent[slot(lastIndex)] = null;
      lastIndex--;
    }
    lastIndex = fromIndex - 1;
    firstRecentIndex = Math.min(firstRecentIndex, fromIndex);
    terms.truncate(fromIndex);
    configurations.truncate(fromIndex);
    sliced = List.of();
    firstUnwrittenIndex = Math.min(firstUnwrittenIndex, fromIndex);
    durableIndex = Math.min(durableIndex, lastIndex);
    boolean inFlight = false;
    for (int i = 0; i < endsInFlight.size(); i++) {
      if (endsInFlight.at(i) > lastIndex) {
        endsInFlight.replace(i, lastIndex);
        inFlight = true;
      }
    }
    return inFlight;
  }

  /** Returns as many cached entries from the index as fit in {@code bytesMax}, but at least one. */
  List<Entry> slice(long fromIndex, long bytesMax) {
    long bytes = recent(fromIndex).sizeBytes();
    long end = fromIndex + 1;
    while (end <= lastIndex) {
      bytes += recent(end).sizeBytes();
      if (bytes > bytesMax) {
        break;
      }
      end++;
    }
    int count = (int) (end - fromIndex);
    // The disk and all followers usually receive the same entries, so they share one list.
    if (sliced.size() != count || sliced.get(0).index() != fromIndex) {
      Entry[] entries = new Entry[count];
      for (int i = 0; i < count; i++) {
        entries[i] = recent(fromIndex + i);
      }
      sliced = List.of(entries);
    }
    return sliced;
  }

  /** Discards the entries up to an index, which a snapshot replaces (§7). They must be durable. */
  void discard(long upToIndex) {
    Check.that(upToIndex > start.index(), "entries are already discarded");
    Check.that(upToIndex <= durableIndex, "only durable entries may be discarded");
    start = new LogId(upToIndex, termOf(upToIndex));
    startChanged = true;
    configurations.discard(upToIndex);
    if (upToIndex == lastIndex) {
      terms.truncate(1);
    } else {
      terms.discard(upToIndex);
    }
    while (firstRecentIndex <= upToIndex) {
      evictFirst();
    }
    sliced = List.of();
  }

  /**
   * Discards the entire log and continues after the last included entry of a durable snapshot (§7).
   * In-flight writes no longer advance the durable index.
   */
  void reset(SnapshotMeta meta) {
    LogId newStart = meta.logStart();
    Check.that(newStart.index() > start.index(), "the start of the log must advance");
    while (firstRecentIndex <= lastIndex) {
      evictFirst();
    }
    terms.truncate(1);
    configurations.reset(meta.index(), meta.configuration());
    start = newStart;
    startChanged = true;
    sliced = List.of();
    lastIndex = start.index();
    firstRecentIndex = lastIndex + 1;
    firstUnwrittenIndex = lastIndex + 1;
    durableIndex = lastIndex;
    for (int i = 0; i < endsInFlight.size(); i++) {
      endsInFlight.replace(i, Math.min(endsInFlight.at(i), lastIndex));
    }
  }

  boolean hasUnwritten() {
    return firstUnwrittenIndex <= lastIndex;
  }

  /** Starts the next numbered write and returns its entries. */
  List<Entry> submitWrite(long nowNanos) {
    List<Entry> entries = hasUnwritten() ? slice(firstUnwrittenIndex, Long.MAX_VALUE) : List.of();
    firstUnwrittenIndex = lastIndex + 1;
    startChanged = false;
    endsInFlight.add(lastIndex);
    startsInFlightNanos.add(nowNanos);
    long bytes = Entry.sizeBytes(entries);
    sizesInFlight.add(bytes);
    unsyncedBytes += bytes;
    return entries;
  }

  /** Returns the sequence number of the latest submitted write, or 0 if there is none. */
  long lastWrite() {
    return durableWrite + endsInFlight.size();
  }

  /** Returns the sequence number of the latest durable write. */
  long durableWrite() {
    return durableWrite;
  }

  /** Marks all writes up to the sequence number as durable. A stale number has no effect. */
  void persisted(long write, long nowNanos) {
    Check.that(write <= lastWrite(), "completion reported for a write that was never submitted");
    if (durableWrite < write) {
      slowWriteNanos = Math.max(nowNanos - writeBeganNanos(), slowWriteNanos / 8 * 7);
      diskFreeNanos = nowNanos;
    }
    while (durableWrite < write) {
      durableIndex = Math.max(durableIndex, endsInFlight.removeFirst());
      startsInFlightNanos.removeFirst();
      unsyncedBytes -= sizesInFlight.removeFirst();
      durableWrite++;
    }
  }

  long durableIndex() {
    return durableIndex;
  }

  /** Returns the size of the entries of all in-flight writes. */
  long unsyncedBytes() {
    return unsyncedBytes;
  }

  /** Returns whether the current write has been in progress for at least the given duration. */
  boolean isWriteStalled(long nowNanos, long nanos) {
    return !startsInFlightNanos.isEmpty() && nowNanos - writeBeganNanos() >= nanos;
  }

  /**
   * Returns when the disk started the oldest in-flight write, excluding time queued behind the
   * previous write. Valid only while a write is in flight.
   */
  long writeBeganNanos() {
    long handedOver = startsInFlightNanos.first();
    return durableWrite > 0 && diskFreeNanos - handedOver > 0 ? diskFreeNanos : handedOver;
  }

  /** Returns the highest recent write latency, including that of the write in progress. */
  long writeNanos(long nowNanos) {
    return startsInFlightNanos.isEmpty()
        ? slowWriteNanos
        : Math.max(slowWriteNanos, nowNanos - writeBeganNanos());
  }

  /**
   * Evicts durable entries up to an index from the cache. Entries below {@code firstMissingIndex}
   * are evicted until only a small share of the cache is in use; others only while the cache
   * exceeds its limit.
   *
   * @param firstMissingIndex the lowest index that some follower is missing
   */
  void evict(long upToIndex, long firstMissingIndex) {
    long last = Math.min(upToIndex, durableIndex);
    while (firstRecentIndex <= last
        && recentBytes > (firstRecentIndex < firstMissingIndex ? keptBytes : recentBytesMax)) {
      evictFirst();
    }
  }

  private void evictFirst() {
    recentBytes -= recent(firstRecentIndex).sizeBytes();
    recent[slot(firstRecentIndex)] = null;
    firstRecentIndex++;
  }

  private void cache(Entry entry) {
    if (entry.index() - firstRecentIndex == recent.length) {
      @Nullable Entry[] old = recent;
      recent = new @Nullable Entry[2 * old.length];
      for (long i = firstRecentIndex; i <= lastIndex; i++) {
        recent[slot(i)] = old[(int) (i & (old.length - 1))];
      }
    }
    recent[slot(entry.index())] = entry;
    recentBytes += entry.sizeBytes();
    lastIndex = entry.index();
  }

  private int slot(long index) {
    return (int) (index & (recent.length - 1));
  }
}
