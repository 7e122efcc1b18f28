package dev.balsa.internal.threads;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background work of one instance, such as campaigns, reloads and retries, on a limited
 * number of threads that exist only while there is work. A task may wait for a response, but never
 * for the application, another task or a pause. Thread-safe.
 */
public final class Workers implements Executor {
  private static final int THREADS_MAX = 16;

  private final ApplicationThreads threads;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private int running;

  public Workers(ApplicationThreads threads) {
    this.threads = threads;
  }

  @Override
  public synchronized void execute(Runnable task) {
    tasks.add(task);
    if (running < THREADS_MAX) {
      threads.start("balsa-worker", this::work);
      running++;
    }
  }

  private void work() {
    try {
      for (Runnable task = next(); task != null; task = next()) {
        task.run();
      }
    } catch (RuntimeException | Error thrown) {
      threads.start("balsa-worker", this::work);
      throw thrown;
    }
  }

  private synchronized @Nullable Runnable next() {
    if (tasks.isEmpty()) {
      running--;
    }
    return tasks.poll();
  }
}
