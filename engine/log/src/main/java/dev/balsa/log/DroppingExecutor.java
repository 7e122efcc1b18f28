package dev.balsa.log;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in order on a dedicated thread, so that callers never block on output. When the queue
 * is full, new tasks are dropped and counted. Thread-safe.
 *
 * <p>The thread is a daemon and exits after one second of idleness.
 */
public final class DroppingExecutor {
  private static final long IDLE_MILLIS = 1_000;

  /** A task, with the number of tasks that were dropped before it. */
  private record Entry(Runnable task, long weight, long droppedBefore) {}

  private final String threadName;
  private final long weightMax;
  private final LongConsumer gap;
  private final Queue<Entry> waiting = new ArrayDeque<>();
  private long weight;
  private long dropped;
  private boolean running;

  /**
   * Creates an executor.
   *
   * @param weightMax the maximum total weight of queued tasks, in any unit; a single task may
   *     exceed it
   * @param gap called on the executor's thread with the number of dropped tasks, at the point where
   *     they would have run
   */
  public DroppingExecutor(String threadName, long weightMax, LongConsumer gap) {
    this.threadName = threadName;
    this.weightMax = weightMax;
    this.gap = gap;
  }

  /**
   * Enqueues a task, or drops it if the queue is full. Never blocks.
   *
   * @param task the task; any exception it throws is ignored
   * @return false if the task was dropped
   */
  public synchronized boolean execute(long taskWeight, Runnable task) {
    if (weight > 0 && weight + taskWeight > weightMax) {
      dropped++;
      return false;
    }
    waiting.add(new Entry(task, taskWeight, dropped));
    weight += taskWeight;
    dropped = 0;
    notifyAll();
    if (!running) {
      Daemons.startOrRetry(Daemons.named(threadName).newThread(this::run)::start);
      running = true;
    }
    return true;
  }

  /** Waits up to the given time for all accepted tasks to complete. */
  public synchronized boolean awaitIdle(long millis) throws InterruptedException {
    return await(() -> weight == 0 && (dropped == 0 || !running), millis);
  }

  private synchronized boolean await(BooleanSupplier condition, long millis)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!condition.getAsBoolean()) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }

  private void run() {
    for (Entry next = next(); next != null; next = next()) {
      try {
        if (next.droppedBefore() > 0) {
          gap.accept(next.droppedBefore());
        }
        next.task().run();
      } catch (Throwable thrown) {
        // Cannot be logged, because logging itself uses this executor.
      } finally {
        done(next);
      }
    }
  }

  private synchronized void done(Entry entry) {
    weight -= entry.weight();
    notifyAll();
  }

  private synchronized @Nullable Entry next() {
    try {
      await(() -> !waiting.isEmpty() || dropped > 0, IDLE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Entry next = waiting.poll();
    if (next == null && dropped > 0) {
      next = new Entry(() -> {}, 1, dropped);
      weight++;
      dropped = 0;
    }
    running = next != null;
    return next;
  }
}
