package dev.balsa.lab.script;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Polls until a condition holds or a timeout elapses. */
public final class Poll {
  /**
   * The bound on every wait except that for a node's start. It only ends a run that is stuck, and
   * is not a measure of speed.
   */
  static final long TIMEOUT_MILLIS = 60_000;

  private static final long STEP_MILLIS = 50;

  private Poll() {}

  /** Supplies a value, or throws an {@link IOException} if it is not available yet. */
  public interface Probe<T> {
    /** Returns the current value. */
    T now() throws IOException, InterruptedException;
  }

  /**
   * Waits until a probe returns a value, and returns it.
   *
   * @param what the awaited event, as a noun phrase
   * @throws IOException if the timeout elapses
   */
  static <T> T value(String what, Probe<T> probe) throws IOException, InterruptedException {
    return value(what, 0, probe);
  }

  /** Like {@link #value(String, Probe)}, for an event that follows a deliberate pause. */
  static <T> T value(String what, long pauseMillis, Probe<T> probe)
      throws IOException, InterruptedException {
    return within(pauseMillis + TIMEOUT_MILLIS, what, probe);
  }

  /** Like {@link #value(String, Probe)}, with another timeout. */
  static <T> T within(long timeoutMillis, String what, Probe<T> probe)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (true) {
      try {
        return probe.now();
      } catch (LabCluster.DeadNodeException neverWill) {
        throw neverWill;
      } catch (IOException | IllegalArgumentException notYet) {
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) >= timeoutMillis) {
          throw new IOException(
              "waited %d s for %s (%s)".formatted(timeoutMillis / 1_000, what, notYet.getMessage()),
              notYet);
        }
      }
      Thread.sleep(STEP_MILLIS);
    }
  }

  /** Waits until a condition holds, with the timeout of {@link #value(String, Probe)}. */
  static void until(String what, Probe<Boolean> condition)
      throws IOException, InterruptedException {
    value(what, () -> require(condition.now(), "it has not happened"));
  }

  /** Makes a probe try again, for the given reason, unless the condition holds. */
  static boolean require(boolean condition, String reason) throws IOException {
    if (!condition) {
      throw new IOException(reason);
    }
    return true;
  }

  /** Sleeps for an observation period. The caller compares the state before and after it. */
  public static void watch(long millis) throws InterruptedException {
    Thread.sleep(millis);
  }
}
