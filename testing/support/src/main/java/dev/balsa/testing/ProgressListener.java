package dev.balsa.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the results of a test JVM: a line for each failed or skipped test, and the counts at the
 * end. During a long run, it also prints a line that starts with {@code ok} every 20 seconds.
 *
 * <p>Surefire prints either a line for each class or no counts at all, and nothing until a class
 * has finished. {@code bin/check} adds up the counts, and judges a run that it stops by the other
 * lines. Thread-safe.
 */
public final class ProgressListener implements TestExecutionListener {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Consumer<String> output;
  private final LongSupplier nanoClock;
  private final boolean isLongRun;
  private long reportedNanos;
  private int passed;
  private int failed;
  private int skipped;

  /** Reports on the run that Maven has started. Registered through {@code META-INF/services}. */
  public static final class Session implements LauncherSessionListener {
    private Runnable onClose = () -> {};

    /** Called by JUnit. */
    public Session() {}

    @Override
    public void launcherSessionOpened(LauncherSession session) {
      // Some tests start a nested run with deliberate failures, which must not find the property.
      String module = System.clearProperty("balsa.module");
      if (module != null) {
        // Surefire redirects System.err to a file.
        var console =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        var listener =
            new ProgressListener(
                console::println, System::nanoTime, Effort.choose(false, false, true));
        session.getLauncher().registerTestExecutionListeners(listener);
        String total = System.getenv("BALSA_TEST_COUNTS");
        onClose =
            () -> {
              listener.printCounts(module);
              if (total != null) {
                listener.appendCounts(Path.of(total));
              }
            };
      }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
      onClose.run();
    }
  }

  /** Creates a listener that passes each line to {@code output}. */
  public ProgressListener(Consumer<String> output, LongSupplier nanoClock, boolean isLongRun) {
    this.output = output;
    this.nanoClock = nanoClock;
    this.isLongRun = isLongRun;
    this.reportedNanos = nanoClock.getAsLong();
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    skipped++;
    output.accept("Skipped " + name(test) + ": " + reason);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String cause = result.getThrowable().map(e -> e.toString().replaceAll("\\s+", " ")).orElse("");
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      failed++;
      output.accept("FAIL %s: %.300s".formatted(name(test), cause));
    } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, cause);
    } else if (test.isTest()) {
      passed++;
      long nowNanos = nanoClock.getAsLong();
      if (isLongRun && nowNanos - reportedNanos >= PERIOD_NANOS) {
        reportedNanos = nowNanos;
        output.accept("ok   " + passed + " passed, up to " + name(test));
      }
    }
  }

  /** Prints the counts, unless there was no test. */
  public synchronized void printCounts(String module) {
    if (passed + failed + skipped > 0) {
      output.accept(
          module + ": " + passed + " passed, " + failed + " failed, " + skipped + " skipped");
    }
  }

  /** Adds a line with the counts to the file from which {@code ./mvnw} prints their total. */
  public synchronized void appendCounts(Path file) {
    try {
      Files.writeString(
          file, passed + " " + failed + " " + skipped + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String name(TestIdentifier test) {
    String shown = test.getDisplayName();
    if (test.getSource().orElse(null) instanceof MethodSource source) {
      String method = source.getMethodName();
      String variant = shown.startsWith(method + "(") ? "" : " " + shown;
      return source.getJavaClass().getSimpleName() + "#" + method + variant;
    }
    return shown;
  }
}
