package dev.balsa.launcher.hostile;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for a condition, and never for time alone. */
final class Waiting {
  /** Long enough for any condition that becomes true at all, also on a busy machine. */
  static final int SECONDS_MAX = 60;

  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private Waiting() {}

  /** Something that holds sooner or later; a failure to look counts as "not yet". */
  interface Condition {
    boolean holds() throws IOException, InterruptedException, CaseFailed;
  }

  /** Looks until the condition holds. */
  static void until(String what, Condition condition) throws CaseFailed, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    String last = "";
    while (System.nanoTime() < end) {
      try {
        if (condition.holds()) {
          return;
        }
      } catch (IOException notYet) {
        last = " (" + notYet + ")";
      }
      LockSupport.parkNanos(STEP_NANOS);
    }
    throw new CaseFailed("not within " + SECONDS_MAX + " s: " + what + last);
  }
}
