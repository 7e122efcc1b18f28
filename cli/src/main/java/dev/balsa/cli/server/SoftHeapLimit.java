package dev.balsa.cli.server;

import dev.balsa.server.memory.JvmMemory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Starts a concurrent collection whenever the heap usage has grown by half, as Go's {@code GOGC=50}
 * does. G1 counts uncollected garbage when it resizes the heap, so a small store could otherwise
 * accumulate gigabytes of it. Not thread-safe.
 */
final class SoftHeapLimit {
  private static final int PERIOD_MILLIS = 250;

  /** Exceeds the young generation, whose garbage does not need this collection. */
  private static final long HEADROOM_BYTES = 64 << 20;

  /**
   * The lowest usage since the last collection. It estimates the live data, since G1 frees most
   * garbage in the pauses that follow a collection.
   */
  private long lowestBytes;

  /** Enforces the limit in the background, until the returned executor is closed. */
  static ScheduledExecutorService start() {
    SoftHeapLimit limit = new SoftHeapLimit();
    Runtime runtime = Runtime.getRuntime();
    Runnable check =
        () -> {
          if (limit.isCollectionDue(runtime.totalMemory() - runtime.freeMemory())) {
            JvmMemory.collectConcurrently();
          }
        };
    ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("balsa-heap").factory());
    var _ =
        thread.scheduleWithFixedDelay(check, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    return thread;
  }

  /** Records a sample of the heap usage, and returns whether the caller must collect now. */
  boolean isCollectionDue(long usedBytes) {
    boolean due = usedBytes > lowestBytes * 3 / 2 + HEADROOM_BYTES;
    lowestBytes = due ? usedBytes : Math.min(lowestBytes, usedBytes);
    return due;
  }
}
