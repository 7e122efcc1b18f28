package dev.balsa.core;

/**
 * Computes a server's timeouts (§5.2, dissertation §9.6).
 *
 * <p>All randomness derives from the seed. SplitMix64 is implemented here because the standard
 * library's generators differ between the JVM and the browser.
 */
final class Timeouts {
  static final long NANOS_PER_MILLI = 1_000_000;

  /** The maximum time that an election waits for a disk, in election timeouts. */
  static final int DISK_TIMEOUTS_MAX = 10;

  /** The number of priority levels that add one election timeout of delay. */
  private static final int PRIORITY_LEVELS_PER_TIMEOUT = 5;

  /**
   * The divisor for the random part of a shortened timeout. At ten heartbeats per election timeout,
   * shortened timeouts still span two heartbeats.
   */
  private static final int SHORTENING = 5;

  private final long electionNanos;
  private final long heartbeatNanos;
  private final long priorityDelayNanos;
  private long seed;

  Timeouts(Settings settings, long seed) {
    this.electionNanos = settings.electionTimeoutMillis() * NANOS_PER_MILLI;
    this.heartbeatNanos = settings.heartbeatMillis() * NANOS_PER_MILLI;
    this.priorityDelayNanos =
        electionNanos * (Settings.PRIORITY_MAX - settings.priority()) / PRIORITY_LEVELS_PER_TIMEOUT;
    this.seed = seed;
  }

  /** Compares two times by their difference, because a clock may overflow. */
  static long later(long one, long other) {
    return one - other < 0 ? other : one;
  }

  static long earlier(long one, long other) {
    return one - other < 0 ? one : other;
  }

  /** Returns the minimum election timeout. */
  long electionNanos() {
    return electionNanos;
  }

  /** Returns how long an election waits for a disk with the given write latency. */
  long diskNanos(long writeNanos) {
    return Math.min(writeNanos, DISK_TIMEOUTS_MAX * electionNanos);
  }

  long heartbeatNanos() {
    return heartbeatNanos;
  }

  /**
   * Returns a randomized election timeout between the minimum (inclusive) and twice the minimum
   * (exclusive) (§5.2), plus a delay for low priority.
   */
  long randomElectionNanos() {
    return electionNanos + priorityDelayNanos + (random() >>> 1) % electionNanos;
  }

  /** Reduces the random part of a timeout from {@link #randomElectionNanos}. */
  long shortenedNanos(long waitNanos) {
    long leastNanos = electionNanos + priorityDelayNanos;
    return leastNanos + (waitNanos - leastNanos) / SHORTENING;
  }

  private long random() {
    seed += 0x9e3779b97f4a7c15L;
    long mixed = seed;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
