package dev.balsa.recipes.holds;

import dev.balsa.member.ProgramThreads;
import java.util.concurrent.TimeUnit;

/**
 * The moment at which a grant or a renewal of a lease was sent, by both clocks of the member.
 *
 * @param sentNanos by the monotonic clock
 * @param sentWallMillis by the wall clock
 */
record Renewal(long sentNanos, long sentWallMillis, int ttlSeconds) {
  /*
   * The cluster counts the time to live from a later moment, in log time, which never runs ahead of
   * the leaders' clocks. So the lease exists for that long after the sending. One percent is taken
   * off for clocks that run at different rates.
   */
  private static final long CERTAIN_NANOS_PER_SECOND = 990_000_000;

  private static final long CLOCK_GAP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  static Renewal sentNow(ProgramThreads threads, int ttlSeconds) {
    return new Renewal(threads.nanos(), threads.wallMillis(), ttlSeconds);
  }

  /** For how long after the sending the lease certainly exists. */
  long certainNanos() {
    return ttlSeconds * CERTAIN_NANOS_PER_SECOND;
  }

  /**
   * Whether the lease certainly exists at a moment, if this renewal was answered. The monotonic
   * clock of a suspended machine may stand still; the wall clock shows that.
   *
   * @param wallMillis read first, so that a pause between the readings looks like no suspension
   */
  boolean covers(long wallMillis, long nanos) {
    long passedNanos = nanos - sentNanos;
    long wallNanos = TimeUnit.MILLISECONDS.toNanos(wallMillis - sentWallMillis);
    return Math.max(passedNanos, wallNanos) < certainNanos()
        && wallNanos - passedNanos < CLOCK_GAP_NANOS_MAX;
  }
}
