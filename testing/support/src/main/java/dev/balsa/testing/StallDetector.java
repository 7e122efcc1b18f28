package dev.balsa.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Tells a stall from a slow machine, for one wait of {@link Await}. It counts only idle time, in
 * which no other thread of this JVM or its child processes runs or waits for a processor or a disk.
 * Only Linux reports that; elsewhere, a wait lasts for {@link Await#TIMEOUT}.
 */
final class StallDetector {
  static final int SAMPLE_MILLIS = 250;
  static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(SAMPLE_MILLIS);

  private static final int IDLE_SECONDS_MAX_WITH_TIMERS = 60;

  private static volatile int idleSecondsMax = 15;

  /**
   * Raises the limit once this JVM runs a tier whose tests may wait for real timers. Registered for
   * all tests through {@code META-INF/services}.
   */
  public static final class TierListener implements BeforeAllCallback, BeforeEachCallback {
    @Override
    public void beforeAll(ExtensionContext tests) {
      beforeEach(tests);
    }

    @Override
    public void beforeEach(ExtensionContext test) {
      if (!Set.of("quick", "faults").containsAll(test.getTags())) {
        idleSecondsMax = IDLE_SECONDS_MAX_WITH_TIMERS;
      }
    }
  }

  private final long startNanos = System.nanoTime();
  private long unsampledNanos;
  private int idleMillis;

  /**
   * Throws an {@link AssertionError} if the wait for a condition has stalled or timed out.
   *
   * @param pauseNanos the caller's intended pause between checks; the time in which it works, or is
   *     delayed, never counts as idle
   */
  void check(String condition, long pauseNanos) {
    unsampledNanos += pauseNanos;
    if (unsampledNanos >= SAMPLE_NANOS) {
      unsampledNanos -= SAMPLE_NANOS;
      idleMillis += isIdle() ? SAMPLE_MILLIS : 0;
    }
    boolean isStalled = idleMillis >= idleSecondsMax * 1000;
    if (isStalled || System.nanoTime() - startNanos > Await.TIMEOUT.toNanos()) {
      throw new AssertionError(
          "%s waiting until %s; all threads were idle for %d s"
              .formatted(isStalled ? "stalled" : "timed out", condition, idleMillis / 1000));
    }
  }

  private static boolean isIdle() {
    ProcessHandle self = ProcessHandle.current();
    int activeThreads = 0;
    for (ProcessHandle process : Stream.concat(Stream.of(self), self.descendants()).toList()) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
        for (Path thread : threads.toList()) {
          // The state follows the name in parentheses; see proc_pid_stat(5).
          String status = Files.readString(thread.resolve("stat"), ISO_8859_1);
          activeThreads += status.matches("(?s).*\\) [RD] .*") ? 1 : 0;
        }
      } catch (IOException | UncheckedIOException endedOrNotLinux) {
        return false;
      }
    }
    return activeThreads == 1;
  }
}
