package dev.balsa.lab.screen;

import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects repeated elections that no deliberate fault explains, and suggests possible causes.
 * Thread-safe.
 */
public final class FlappingDetector {
  /** The number of term changes within the window that counts as flapping. */
  static final int CHANGES = 3;

  /** The length of the window, in seconds. */
  static final long WINDOW_SECONDS = 20;

  private final ArrayDeque<Long> changesNanos = new ArrayDeque<>();
  private long term;

  /** Records the highest term observed at the given time, or 0 if none is known. */
  public synchronized void see(long nowNanos, long newTerm) {
    if (newTerm > term) {
      if (term != 0) {
        changesNanos.addLast(nowNanos);
      }
      term = newTerm;
    }
  }

  /** Discards the recorded term changes, because their cause is known. */
  public synchronized void forget() {
    changesNanos.clear();
  }

  /** Returns advice for the user, or null if the leader is not flapping. */
  public synchronized @Nullable String advice(long nowNanos) {
    while (!changesNanos.isEmpty()
        && nowNanos - changesNanos.getFirst() > TimeUnit.SECONDS.toNanos(WINDOW_SECONDS)) {
      changesNanos.removeFirst();
    }
    if (changesNanos.size() < CHANGES) {
      return null;
    }
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    int processors = Runtime.getRuntime().availableProcessors();
    String cause =
        load > 2.0 * processors
            ? String.format(
                Locale.ROOT,
                "This machine is overloaded (load %.1f, processors: %d), which can delay heartbeats: "
                    + "close other applications.",
                load,
                processors)
            : "Heartbeats may be late (a slow disk, a suspended machine). If the nodes were started"
                + " with different --size or --base-port, restart them with the same options.";
    return "The term changed "
        + changesNanos.size()
        + " times in "
        + WINDOW_SECONDS
        + " s. "
        + cause;
  }
}
