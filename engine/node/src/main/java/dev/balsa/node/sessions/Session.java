package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one client's session: its applied commands and their results. */
final class Session {
  /** How a result is stored. The order is part of the snapshot format and must not change. */
  enum Retention {
    /** The result counts toward the limits that reject commands and close sessions. */
    REQUIRED,
    /** The result is discardable and was stored. For those limits, it counts as empty. */
    OPTIONAL,
    /** The result is discardable and was not stored. It also counts as empty. */
    DISCARDED
  }

  private static final Bytes DISCARDED_RESULT =
      new SessionResult.Rejected(SessionResult.Reason.RESULT_DISCARDED).encode();

  /** The longest array that ZGC packs densely in a server's heap. */
  private static final int SMALL_ARRAY_BYTES = 500 << 10;

  /** The size to which ZGC rounds up a longer array. */
  private static final long PAGE_BYTES = 2 << 20;

  private final long id;
  private final long owner;
  private final SessionLimits limits;
  private final long openedMillis;
  private final long generation;
  private final TreeMap<Long, Bytes> results;

  /** The retention of each result, unless it is {@link Retention#REQUIRED}. */
  private final TreeMap<Long, Retention> retentions = new TreeMap<>();

  private long usedMillis;
  private long usedIndex;
  private long acknowledgedBelow = 1;
  private long resultBytes;
  private long optionalBytes;
  private long resultHash;

  Session(long id, long owner, SessionLimits limits, long openedMillis, long generation) {
    this.id = id;
    this.owner = owner;
    this.limits = limits;
    this.openedMillis = openedMillis;
    this.generation = generation;
    this.results = new TreeMap<>();
    this.usedMillis = openedMillis;
    this.usedIndex = id;
  }

  /** Creates an independent copy. */
  Session(Session from, long generation) {
    this.id = from.id;
    this.owner = from.owner;
    this.limits = from.limits;
    this.openedMillis = from.openedMillis;
    this.generation = generation;
    this.results = new TreeMap<>(from.results);
    this.retentions.putAll(from.retentions);
    this.usedMillis = from.usedMillis;
    this.usedIndex = from.usedIndex;
    this.acknowledgedBelow = from.acknowledgedBelow;
    this.resultBytes = from.resultBytes;
    this.optionalBytes = from.optionalBytes;
    this.resultHash = from.resultHash;
  }

  long id() {
    return id;
  }

  /** Returns the {@link SessionCommand.Open#owner}. */
  long owner() {
    return owner;
  }

  SessionLimits limits() {
    return limits;
  }

  /** Returns the log time at which the session was opened. */
  long openedMillis() {
    return openedMillis;
  }

  /** Returns the number of times that the table had been frozen when this object was created. */
  long generation() {
    return generation;
  }

  /** Returns the log time of the last command. */
  long usedMillis() {
    return usedMillis;
  }

  /** Returns the index of the last command. */
  long usedIndex() {
    return usedIndex;
  }

  /** Returns the number below which the client has acknowledged all results. */
  long acknowledgedBelow() {
    return acknowledgedBelow;
  }

  /** Returns the next expected command number. All earlier commands were applied or abandoned. */
  long next() {
    return results.isEmpty() ? acknowledgedBelow : results.lastKey() + 1;
  }

  /** Returns the values of {@link #result} by command number, which has no gaps. */
  SortedMap<Long, Bytes> results() {
    return results;
  }

  /** Returns the size of the results, with discardable ones counted as empty. */
  long resultBytes() {
    return resultBytes;
  }

  /** Returns the size of the {@link Retention#OPTIONAL} results. */
  long optionalBytes() {
    return optionalBytes;
  }

  Retention retention(long number) {
    return retentions.getOrDefault(number, Retention.REQUIRED);
  }

  /** Returns the log time at which the session expires. */
  long deadlineMillis() {
    return usedMillis + limits.timeoutMillis();
  }

  void used(long index, long nowMillis) {
    usedIndex = index;
    usedMillis = nowMillis;
  }

  /** Deletes the results that the client has acknowledged. */
  void forget(long below) {
    if (below <= acknowledgedBelow) {
      return;
    }
    acknowledgedBelow = below;
    SortedMap<Long, Bytes> over = results.headMap(below);
    over.forEach((number, repeated) -> count(number, repeated, -1));
    over.clear();
    retentions.headMap(below).clear();
  }

  /**
   * Returns the encoded {@link SessionResult} for a duplicate of a command, or null. All duplicates
   * share it, so a flood of them cannot multiply a large result.
   */
  @Nullable Bytes result(long number) {
    return results.get(number);
  }

  void keep(long number, Bytes result, Retention retention) {
    Bytes repeated =
        retention == Retention.DISCARDED
            ? DISCARDED_RESULT
            : new SessionResult.Done(result, true).encode();
    results.put(number, repeated);
    if (retention != Retention.REQUIRED) {
      retentions.put(number, retention);
    }
    count(number, repeated, 1);
  }

  @SuppressWarnings("EnumOrdinal") // The order is part of the format.
  private void count(long number, Bytes repeated, int sign) {
    Bytes result = unwrapped(repeated);
    Retention retention = retention(number);
    resultBytes += sign * bytes(retention == Retention.REQUIRED ? result : Bytes.EMPTY);
    optionalBytes += retention == Retention.OPTIONAL ? sign * bytes(result) : 0;
    resultHash += sign * (hash(number, result) ^ retention.ordinal());
  }

  /** Returns the state machine's result within a value of {@link #result}; empty if discarded. */
  static Bytes unwrapped(Bytes repeated) {
    return SessionResult.decode(repeated) instanceof SessionResult.Done done
        ? done.result()
        : Bytes.EMPTY;
  }

  /** Returns the memory that a stored result needs. */
  static long bytes(Bytes result) {
    long bytes = (long) SessionLimits.OVERHEAD_BYTES + result.length();
    return bytes <= SMALL_ARRAY_BYTES ? bytes : Math.ceilDiv(bytes, PAGE_BYTES) * PAGE_BYTES;
  }

  /** Returns a hash that depends only on the session's content. */
  long hash() {
    long hash = mixed(mixed(id) ^ owner);
    hash = mixed(hash ^ limits.sessionsMax());
    hash = mixed(hash ^ limits.resultsMax());
    hash = mixed(hash ^ limits.resultBytesMax());
    hash = mixed(hash ^ limits.bytesMax());
    hash = mixed(hash ^ limits.timeoutMillis());
    hash = mixed(hash ^ openedMillis);
    hash = mixed(hash ^ usedMillis);
    hash = mixed(hash ^ usedIndex);
    hash = mixed(hash ^ acknowledgedBelow);
    return mixed(hash ^ resultHash);
  }

  private static long hash(long number, Bytes result) {
    long hash = mixed(number);
    for (int i = 0; i < result.length(); i++) {
      hash = hash * 0x100000001b3L ^ result.at(i);
    }
    return mixed(hash ^ result.length());
  }

  /** Mixes the bits so that each input bit affects all output bits. */
  static long mixed(long value) {
    long mixed = value + 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
