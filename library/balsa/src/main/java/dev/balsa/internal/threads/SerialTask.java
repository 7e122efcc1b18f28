package dev.balsa.internal.threads;

import dev.balsa.core.Check;
import dev.balsa.log.AsyncLogger;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs a step after each request, never concurrently, and has no thread in between. Requests that
 * arrive during a run are combined into the next. A step that throws is repeated after a growing
 * pause, or at the next request. Thread-safe.
 */
public final class SerialTask {
  private static final System.Logger LOGGER = AsyncLogger.of(SerialTask.class);
  private static final long RETRY_MILLIS_MIN = 100;
  private static final long RETRY_MILLIS_MAX = 10_000;

  private final String name;
  private final ApplicationThreads threads;
  private final Executor executor;
  private final Runnable step;
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong runs = new AtomicLong();
  private long retryMillis;

  /**
   * Creates a task without running it.
   *
   * @param name describes the step in the log, as in "the listener of /map/prices"
   */
  public SerialTask(String name, ApplicationThreads threads, Executor executor, Runnable step) {
    this.name = name;
    this.threads = threads;
    this.executor = executor;
    this.step = step;
  }

  /** Makes the step start at least once after this call has begun. Never blocks. */
  public void request() {
    if (requests.getAndIncrement() == 0) {
      executor.execute(this::runUntilIdle);
    }
  }

  private void runUntilIdle() {
    for (long served = requests.get(); served > 0; served = requests.addAndGet(-served)) {
      runOnce();
      // An interrupt that a callback has left must not reach the next one.
      Thread.interrupted();
    }
  }

  private void runOnce() {
    long run = runs.incrementAndGet();
    try {
      step.run();
      retryMillis = 0;
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING, name + " threw an exception; calling it again", thrown);
      retryMillis = Math.clamp(2 * retryMillis, RETRY_MILLIS_MIN, RETRY_MILLIS_MAX);
      threads.schedule(
          Duration.ofMillis(retryMillis),
          () -> {
            if (runs.get() == run) {
              request();
            }
          });
    }
    Check.that(runs.get() == run, "the runs of a serial task must not overlap");
  }
}
