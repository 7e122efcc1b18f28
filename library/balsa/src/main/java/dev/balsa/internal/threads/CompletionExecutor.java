package dev.balsa.internal.threads;

import dev.balsa.log.Daemons;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs tasks that are usually short but may block, without needing a carrier of virtual threads.
 * Thread-safe.
 *
 * <p>Before a worker runs a task, it ensures that another worker is starting for the rest of the
 * queue, so a blocked task delays no other. Only one worker is starting at a time, and it stands by
 * while several others are getting through the queue, so a burst of short tasks needs few threads.
 * Workers beyond the limit are virtual threads.
 */
final class CompletionExecutor implements Executor {
  private static final long IDLE_SECONDS = 2;

  /** The number of workers that are not parked from which a further one stands by. */
  private static final int ACTIVE_WORKERS = 8;

  /** A task that takes this long counts as blocked, because a thread in I/O is not parked. */
  private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isWorkerStarting = new AtomicBoolean();
  private final Set<Thread> platformWorkers = ConcurrentHashMap.newKeySet();
  private final LongAdder finishedTasks = new LongAdder();
  private final String name;
  private final Executor platformThreads;
  private final Runnable pause;

  /** The active workers that count as blocked. Confined to the worker that is starting. */
  private long blockedWorkers;

  CompletionExecutor(String name, int platformThreadsMax) {
    this(name, platformThreadsMax, () -> LockSupport.parkNanos(BLOCKED_NANOS));
  }

  /** Creates an executor whose standby worker calls {@code pause} between its checks. */
  CompletionExecutor(String name, int platformThreadsMax, Runnable pause) {
    this.pause = pause;
    this.name = name;
    this.platformThreads =
        new ThreadPoolExecutor(
            0,
            platformThreadsMax,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Daemons.named(name));
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    ensureWorker();
  }

  private void ensureWorker() {
    if (!tasks.isEmpty() && isWorkerStarting.compareAndSet(false, true)) {
      Daemons.startOrRetry(this::startWorker);
    }
  }

  private void startWorker() {
    try {
      platformThreads.execute(() -> {
        standBy();
        platformWorkers.add(Thread.currentThread());
        isWorkerStarting.set(false);
        try {
          work();
        } finally {
          platformWorkers.remove(Thread.currentThread());
        }
      });
    } catch (RejectedExecutionException atLimit) {
      // A virtual thread may never be scheduled, so it does not count as starting.
      isWorkerStarting.set(false);
      startVirtualWorker();
    } catch (OutOfMemoryError noThread) {
      // This helps until the retry, unless the process has no carrier thread either.
      startVirtualWorker();
      throw noThread;
    }
  }

  private void startVirtualWorker() {
    Thread.ofVirtual().name(name).inheritInheritableThreadLocals(false).start(this::work);
  }

  private void standBy() {
    while (!tasks.isEmpty()) {
      long active = activeWorkers();
      blockedWorkers = Math.min(blockedWorkers, active);
      if (active - blockedWorkers < ACTIVE_WORKERS) {
        return;
      }
      long before = finishedTasks.sum();
      pause.run();
      if (finishedTasks.sum() - before < active) {
        // Only one is counted at a time, because a busy machine makes all of them look blocked.
        blockedWorkers++;
        return;
      }
    }
  }

  private long activeWorkers() {
    return platformWorkers.stream()
        .map(Thread::getState)
        .filter(state -> state == Thread.State.RUNNABLE || state == Thread.State.BLOCKED)
        .count();
  }

  private void work() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      ensureWorker();
      task.run();
      finishedTasks.increment();
      Thread.interrupted();
    }
  }
}
