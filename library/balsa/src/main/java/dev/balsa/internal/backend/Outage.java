package dev.balsa.internal.backend;

import java.time.Duration;

/** Decides when a failure that is being retried is logged: once, if it lasts. Thread-safe. */
public final class Outage {
  /** Outlasts an election, and the quick restart of a process. */
  public static final Duration LASTING = Duration.ofSeconds(10);

  private boolean hasBegun;
  private boolean isReported;
  private long sinceNanos;

  /** Records a failed attempt, and returns whether it is the one to log. */
  public synchronized boolean failed(long nowNanos) {
    if (!hasBegun) {
      hasBegun = true;
      sinceNanos = nowNanos;
    }
    boolean isDue = !isReported && nowNanos - sinceNanos >= LASTING.toNanos();
    isReported |= isDue;
    return isDue;
  }

  /** Records a successful attempt, so that the next failure begins a new outage. */
  public synchronized void end() {
    hasBegun = false;
    isReported = false;
  }
}
