package dev.balsa.lab.screen;

import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notices when terms rise again and again though no node is stopped, and names possible causes.
 * Safe for many threads.
 */
public final class Flapping {
  /** New terms within the window that are too many. */
  static final int CHANGES = 3;

  /** The window, in seconds. */
  static final long WINDOW_SECONDS = 20;

  private final ArrayDeque<Long> changesNanos = new ArrayDeque<>();
  private long term;

  /** Takes note of the highest term at a moment; 0 if none is known. */
  public synchronized void see(long nowNanos, long newTerm) {
    if (newTerm > term) {
      if (term != 0) {
        changesNanos.addLast(nowNanos);
      }
      term = newTerm;
    }
  }

  /** Forgets the changes so far: their cause is known. */
  public synchronized void forget() {
    changesNanos.clear();
  }

  /** The advice for people, or null if there is none. */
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
                "This machine is overloaded (load %.1f on %d processors), so heartbeats arrive late: "
                    + "close other applications.",
                load,
                processors)
            : "Either heartbeats arrive late (a slow disk, a suspended machine), or two nodes were"
                + " started with different --size or --base-port and disagree on the voters: stop"
                + " all nodes and restart them with the same options.";
    return "The leader changed "
        + changesNanos.size()
        + " times in "
        + WINDOW_SECONDS
        + " s. "
        + cause;
  }
}
