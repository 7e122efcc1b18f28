package dev.balsa.kv.duties;

import dev.balsa.kv.requests.TickRequest;
import org.jspecify.annotations.Nullable;

/** Decides on the ticks of a leader, so that no lease ends early in real time. */
final class Ticks {
  /*
   * Let S be TickRequest.ELAPSED_MILLIS_MAX, and let a renewal be committed at real time c and log
   * time L. The lease ends at L + TTL + S. So it is enough that no tick proposed at a time t aims
   * above L + S + max(0, t - c).
   *
   * A tick aims at a log time that this member has seen, plus at most S of the time since it saw it.
   * If the seen time is not above L, the bound holds at once. Otherwise it was seen after c, and the
   * tick that set it was within the bound. Nothing here asks who leads, or how late, how often and
   * in which order ticks arrive.
   *
   * That alone would lose the time that each tick is under way, and long leases would end late. So
   * after its own tick of e milliseconds a member counts from the end of those, but goes back at most
   * S - e: that is the part of S which a renewal that overtook the tick has left.
   */

  /** The time between two ticks, unless a lease is due sooner. */
  private static final long EVERY_MILLIS = 200;

  /** A tick that has not shown after this time is taken for lost. */
  private static final long RETRY_MILLIS = 500;

  private static final long MILLI = 1_000_000;
  private static final long NOT_COUNTING = -1;

  private long seenMillis = NOT_COUNTING;
  private long countedFromNanos;
  private @Nullable TickRequest proposed;
  private long proposedNanos;

  /** The time until the next {@link #poll} is not counted. */
  public void pause() {
    seenMillis = NOT_COUNTING;
    proposed = null;
  }

  /**
   * The tick to propose now, if any.
   *
   * @param expiryMillis the log time at which the next lease ends
   * @param nowNanos read after the log time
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
