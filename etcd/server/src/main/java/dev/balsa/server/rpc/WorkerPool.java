package dev.balsa.server.rpc;

import dev.balsa.log.AsyncLogger;
import dev.balsa.server.error.ApiError;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.System.Logger.Level;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs work that would block an event loop, in the order of a {@link FairQueue}. It rejects
 * nothing: a request has at most one task at a time, and the memory budget limits the number of
 * requests. Thread-safe.
 */
public final class WorkerPool implements AutoCloseable {
  private static final System.Logger LOG = AsyncLogger.of(WorkerPool.class);

  /** A number of threads that one client cannot occupy. */
  public static final int THREADS = FairQueue.RUNNING_PER_CLIENT + 1;

  private record Task(Exchange exchange, Runnable step) {}

  private final ThreadPoolExecutor executor;
  private final long originNanos = System.nanoTime();
  private final FairQueue<Task> queue = new FairQueue<>();
  private int running;

  /** Creates a pool with the given thread name and number of threads. Idle threads exit. */
  public WorkerPool(String name, int threads) {
    executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory(name, true));
    executor.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs a step of a request as if by {@link Exchange#run}. The step is discarded if the client
   * cancels or disconnects before it starts. It may wait long, so it must not retain a view of the
   * store; see {@link StoreReads}.
   */
  public void run(Exchange exchange, Runnable step) {
    exchange.cancelOnDisconnect();
    add(exchange, step);
  }

  /** Like {@link #run}, for a request that already detects a disconnect. */
  void add(Exchange exchange, Runnable step) {
    synchronized (this) {
      FairQueue<Task>.Entry entry =
          queue.add(exchange.client(), exchange.memory(), new Task(exchange, step), nowNanos());
      exchange.queued = () -> remove(entry);
      if (!exchange.isOpen()) {
        queue.remove(entry);
      }
    }
    dispatch();
  }

  private synchronized void remove(FairQueue<Task>.Entry entry) {
    queue.remove(entry);
  }

  private void dispatch() {
    for (FairQueue<Task>.Entry next = start(); next != null; next = start()) {
      FairQueue<Task>.Entry entry = next;
      try {
        executor.execute(() -> execute(entry));
      } catch (RejectedExecutionException closed) {
        end(entry);
        entry.task.exchange.respond(ApiError.STOPPED);
      }
    }
  }

  private void execute(FairQueue<Task>.Entry entry) {
    try {
      entry.task.exchange.run(entry.task.step);
    } catch (Error failure) {
      LOG.log(Level.ERROR, "a worker task failed", failure);
      entry.task.exchange.fail(failure);
    } finally {
      end(entry);
      dispatch();
    }
  }

  private synchronized FairQueue<Task>.@Nullable Entry start() {
    FairQueue<Task>.Entry next =
        running < executor.getMaximumPoolSize() ? queue.start(nowNanos()) : null;
    if (next != null) {
      running++;
      next.task.exchange.queued = null;
    }
    return next;
  }

  private synchronized void end(FairQueue<Task>.Entry entry) {
    running--;
    queue.end(entry, nowNanos());
  }

  private long nowNanos() {
    return System.nanoTime() - originNanos;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
