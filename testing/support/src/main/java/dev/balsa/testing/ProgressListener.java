package dev.balsa.testing;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints results while tests are running: a line that starts with {@code FAIL} for each failure,
 * and at most every 20 seconds one that starts with {@code ok} and counts the passed tests.
 *
 * <p>Surefire reports nothing until a class has finished, so {@code bin/campaign} depends on these
 * lines when it stops a run. Registered through {@code META-INF/services}. Thread-safe.
 */
public final class ProgressListener implements TestExecutionListener {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Consumer<String> output;
  private final LongSupplier nanoClock;
  private long reportedNanos;
  private int passed;

  /** Creates a listener that prints to standard output, and only if the {@link Effort} is long. */
  public ProgressListener() {
    this(ProgressListener::printIfLongRun, System::nanoTime);
  }

  /** Creates a listener that passes each line to {@code output}. */
  public ProgressListener(Consumer<String> output, LongSupplier nanoClock) {
    this.output = output;
    this.nanoClock = nanoClock;
    this.reportedNanos = nanoClock.getAsLong();
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      output.accept("FAIL " + name(test) + result.getThrowable().map(e -> ": " + e).orElse(""));
    } else if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL && test.isTest()) {
      passed++;
      long nowNanos = nanoClock.getAsLong();
      if (nowNanos - reportedNanos >= PERIOD_NANOS) {
        reportedNanos = nowNanos;
        output.accept("ok   " + passed + " passed, up to " + name(test));
      }
    }
  }

  private static String name(TestIdentifier test) {
    return test.getSource().orElse(null) instanceof MethodSource method
        ? method.getJavaClass().getSimpleName() + " " + test.getDisplayName()
        : test.getDisplayName();
  }

  private static void printIfLongRun(String line) {
    if (Effort.choose(false, false, true)) {
      System.out.println(line);
    }
  }
}
