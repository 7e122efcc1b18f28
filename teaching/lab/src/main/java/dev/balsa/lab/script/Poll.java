package dev.balsa.lab.script;

import dev.balsa.lab.check.Criterion;
import dev.balsa.lab.check.Outcome;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Polls until a condition holds or a timeout elapses. */
public final class Poll {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  private Poll() {}

  /** Supplies a value, or throws an {@link IOException} if it is not available yet. */
  public interface Probe<T> {
    /** Returns the current value. */
    T now() throws IOException, InterruptedException;
  }

  /**
   * Waits until a check passes or the timeout elapses.
   *
   * @return the last outcome
   */
  public static Outcome until(long timeoutMillis, Probe<? extends Criterion> probe)
      throws InterruptedException {
    long begun = System.nanoTime();
    long end = begun + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (true) {
      Outcome outcome;
      try {
        outcome = probe.now().evaluate();
      } catch (IOException | IllegalArgumentException notYet) {
        outcome = Outcome.fail("a response", notYet);
      }
      if (outcome.passed()) {
        return outcome;
      }
      if (System.nanoTime() >= end) {
        return outcome.with(" after " + timeoutMillis + " ms");
      }
      pause(STEP_NANOS);
    }
  }

  /**
   * Waits until a condition holds.
   *
   * @return the elapsed time in milliseconds
   * @throws IOException if the timeout elapses
   */
  public static long millisUntil(String what, long timeoutMillis, Probe<Boolean> condition)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long end = begun + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    IOException cause = null;
    while (true) {
      try {
        if (condition.now()) {
          return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        }
      } catch (LabCluster.DeadNodeException neverWill) {
        throw neverWill;
      } catch (IOException notYet) {
        cause = notYet;
      }
      if (System.nanoTime() >= end) {
        throw new IOException(what + " did not happen within " + timeoutMillis + " ms", cause);
      }
      pause(STEP_NANOS);
    }
  }

  /** Sleeps for an observation period. The caller compares the state before and after it. */
  public static void watch(long millis) throws InterruptedException {
    pause(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private static void pause(long nanos) throws InterruptedException {
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
