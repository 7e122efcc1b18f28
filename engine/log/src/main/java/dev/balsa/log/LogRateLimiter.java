package dev.balsa.log;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits log messages that remote clients can trigger. Allows one message every ten seconds
 * and appends the number of suppressed messages. Thread-safe.
 */
public final class LogRateLimiter {
  private static final long SECONDS = 10;

  private boolean begun;
  private long lastNanos;
  private long suppressed;

  /** Creates a limiter that allows the first message. */
  public LogRateLimiter() {}

  /** Returns the message to log, or null if it is suppressed. */
  public synchronized @Nullable String pass(String line, long nowNanos) {
    long sinceNanos = nowNanos - lastNanos;
    if (begun && sinceNanos < TimeUnit.SECONDS.toNanos(SECONDS)) {
      suppressed++;
      return null;
    }
    String counted =
        suppressed == 0
            ? line
            : line
                + " ("
                + suppressed
                + " similar messages suppressed in the last "
                + TimeUnit.NANOSECONDS.toSeconds(sinceNanos)
                + " s)";
    begun = true;
    lastNanos = nowNanos;
    suppressed = 0;
    return counted;
  }
}
