package dev.balsa.server.rpc;

import dev.balsa.log.AsyncLogger;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.ClientAccount;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.FairQuota;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs work that would block an event loop: large bodies, wide ranges and large responses. Clients
 * are served round-robin and no client may occupy all threads, so one client's work cannot starve
 * another's. Thread-safe.
 */
public final class WorkerPool implements AutoCloseable {
  private static final System.Logger LOG = AsyncLogger.of(WorkerPool.class);
  private static final int THREADS = 3;

  /** The maximum number of threads that one client may occupy. */
  public static final int THREADS_PER_CLIENT = 2;

  private static final int WAITING_MAX = 1024;

  /** The number of tasks that a client may queue regardless of its fair share. */
  private static final int WAITING_PER_CLIENT = 16;

  private record Work(Exchange exchange, Runnable work, Runnable dropped) {}

  private static final class ClientQueue {
    private final Queue<Work> waiting = new ArrayDeque<>();
    private int running;
  }

  private final ThreadPoolExecutor executor;
  private final ClientLimits clientLimits;
  private final FairQuota slots = new FairQuota(WAITING_MAX, WAITING_PER_CLIENT);

  /** The queues in round-robin order. Guarded by {@code this}. */
  private final Map<ClientAccount, ClientQueue> queues = new LinkedHashMap<>();

  private int running;

  public WorkerPool(long member, ClientLimits clientLimits) {
    this("balsa-" + member + "-client-worker", THREADS, clientLimits);
  }

  /** Creates a pool with the given thread name and number of threads. */
  public WorkerPool(String name, int threads, ClientLimits clientLimits) {
    this.clientLimits = clientLimits;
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
   * Runs a task that completes the exchange, or rejects the exchange if too many tasks are queued.
   *
   * @param dropped runs instead of the task if it is rejected or the request completes before it
   *     starts, and after the task if it fails
   */
  public void run(Exchange exchange, Runnable work, Runnable dropped) {
    ClientAccount client = exchange.client();
    ApiError rejected =
        clientLimits.rejection(client, slots.tryAcquire(client.work, 1), "queued tasks");
    if (rejected != null) {
      dropped.run();
      exchange.respond(rejected);
      return;
    }
    exchange.cancelOnDisconnect();
    add(client, new Work(exchange, work, dropped));
    dispatch();
  }

  /** Like {@link #run(Exchange, Runnable, Runnable)}, for a task that needs no cleanup. */
  public void run(Exchange exchange, Runnable work) {
    run(exchange, work, () -> {});
  }

  private synchronized void add(ClientAccount client, Work work) {
    queues.computeIfAbsent(client, any -> new ClientQueue()).waiting.add(work);
  }

  /** Dispatches queued tasks to idle threads. */
  private void dispatch() {
    for (Work next = take(); next != null; next = take()) {
      Work work = next;
      ClientAccount client = work.exchange.client();
      slots.release(client.work, 1);
      try {
        executor.execute(() -> {
          try {
            run(work);
          } finally {
            ended(client);
            dispatch();
          }
        });
      } catch (RejectedExecutionException closed) {
        ended(client);
        work.dropped.run();
        work.exchange.respond(ApiError.busy());
      }
    }
  }

  private static void run(Work work) {
    if (!work.exchange.isOpen()) {
      work.dropped.run();
      return;
    }
    try {
      work.work.run();
    } catch (Throwable failure) {
      LOG.log(Level.ERROR, "a worker task failed", failure);
      work.exchange.fail(failure);
      work.dropped.run();
    }
  }

  /** Returns the next task, or null if there is none or no thread is available. */
  private synchronized @Nullable Work take() {
    if (running == executor.getMaximumPoolSize()) {
      return null;
    }
    Iterator<Map.Entry<ClientAccount, ClientQueue>> turns = queues.entrySet().iterator();
    while (turns.hasNext()) {
      Map.Entry<ClientAccount, ClientQueue> turn = turns.next();
      ClientQueue line = turn.getValue();
      if (line.running < THREADS_PER_CLIENT && !line.waiting.isEmpty()) {
        turns.remove();
        queues.put(turn.getKey(), line);
        line.running++;
        running++;
        return line.waiting.remove();
      }
    }
    return null;
  }

  private synchronized void ended(ClientAccount client) {
    running--;
    ClientQueue line = queues.get(client);
    if (line != null) {
      line.running--;
      if (line.running == 0 && line.waiting.isEmpty()) {
        queues.remove(client);
      }
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
