package dev.balsa.kv.duties;

import dev.balsa.kv.requests.TickRequest;
import org.jspecify.annotations.Nullable;

/** Schedules a leader's ticks so that no lease expires early in real time. */
final class Ticks {
  /*
   * Let S be TickRequest.ELAPSED_MILLIS_MAX, and let a renewal commit at real time c and log time
   * L. The lease expires at L + TTL + S, so it suffices that no tick proposed at time t targets a
   * log time above L + S + max(0, t - c).
   *
   * A tick targets a log time that this member has observed, plus at most S of the time since
   * that observation. If the observed time is at most L, the bound holds trivially. Otherwise, it
   * was observed after c, and the tick that set it was within the bound. The argument does not
   * depend on which member is leader, or on the delay, duplication or order of ticks.
   *
   * This alone would lose the time that each tick is in flight, and long leases would expire
   * late. After its own tick of e milliseconds, a member therefore counts from the end of that
   * interval, but goes back at most S - e, the part of S that remains for a renewal that overtook
   * the tick.
   */

  /** The interval between ticks, unless a lease is due sooner. */
  private static final long EVERY_MILLIS = 200;

  /** The time after which an unapplied tick is considered lost. */
  private static final long RETRY_MILLIS = 500;

  private static final long MILLI = 1_000_000;
  private static final long NOT_COUNTING = -1;

  private long seenMillis = NOT_COUNTING;
  private long countedFromNanos;
  private @Nullable TickRequest proposed;
  private long proposedNanos;

  /** Stops counting time until the next {@link #poll}. */
  public void pause() {
    seenMillis = NOT_COUNTING;
    proposed = null;
  }

  /**
   * Returns the tick to propose now, or null.
   *
   * @param expiryMillis the log time at which the next lease expires
   * @param nowNanos the monotonic time, read after the log time
   */
  public @Nullable TickRequest poll(long logTimeMillis, long expiryMillis, long nowNanos) {
    if (logTimeMillis != seenMillis) {
      long ownMillis = proposed == null ? 0 : proposed.elapsedMillis();
      long backNanos =
          proposed != null && logTimeMillis == seenMillis + ownMillis
              ? Math.min(nowNanos - countedFromNanos, TickRequest.ELAPSED_MILLIS_MAX * MILLI)
                  - ownMillis * MILLI
              : 0;
      countedFromNanos = nowNanos - backNanos;
      seenMillis = logTimeMillis;
      proposed = null;
    }
    long elapsedMillis =
        Math.min((nowNanos - countedFromNanos) / MILLI, TickRequest.ELAPSED_MILLIS_MAX);
    boolean due =
        proposed != null
            ? nowNanos - proposedNanos >= RETRY_MILLIS * MILLI
            : elapsedMillis >= Math.clamp(expiryMillis - seenMillis, 1, EVERY_MILLIS);
    if (!due) {
      return null;
    }
    proposed = new TickRequest(seenMillis, elapsedMillis);
    proposedNanos = nowNanos;
    return proposed;
  }
}
