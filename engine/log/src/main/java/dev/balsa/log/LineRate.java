package dev.balsa.log;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits log lines that clients or strangers can cause: lets one line through in ten seconds, with
 * the number of lines that it suppressed before. Safe for use by many threads.
 */
public final class LineRate {
  private static final long SECONDS = 10;

  private boolean begun;
  private long lastNanos;
  private long heldBack;

  /** Creates it; the first line passes. */
  public LineRate() {}

  /** The line to write now, or null to suppress it. */
  public synchronized @Nullable String pass(String line, long nowNanos) {
    long sinceNanos = nowNanos - lastNanos;
    if (begun && sinceNanos < TimeUnit.SECONDS.toNanos(SECONDS)) {
      heldBack++;
      return null;
    }
    String counted =
        heldBack == 0
            ? line
            : line
                + " ("
                + heldBack
                + " more like it in the last "
                + TimeUnit.NANOSECONDS.toSeconds(sinceNanos)
                + " s)";
    begun = true;
    lastNanos = nowNanos;
    heldBack = 0;
    return counted;
  }
}
