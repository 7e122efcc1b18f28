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
 * Threads for work that would block a connection's thread: long bodies, wide ranges, long answers.
 * Clients take turns, and no client has all threads, so no client waits for the work of another to
 * end. Safe for use by many threads.
 */
public final class WorkerPool implements AutoCloseable {
  private static final System.Logger LOG = AsyncLogger.of(WorkerPool.class);
  private static final int THREADS = 3;

  /** Threads that work for one client at the same time, at most. */
  public static final int THREADS_EACH = 2;

  private static final int WAITING_MAX = 1024;

  /** Tasks of one client that may always wait. */
  private static final int WAITING_EACH = 16;

  private record Work(Exchange exchange, Runnable work, Runnable dropped) {}

  /** The work of one client. */
  private static final class Line {
    private final Queue<Work> waiting = new ArrayDeque<>();
    private int running;
  }

  private final ThreadPoolExecutor executor;
  private final ClientLimits clientLimits;
  private final FairQuota places = new FairQuota(WAITING_MAX, WAITING_EACH);

  /** The next client comes first. Guarded by this. */
  private final Map<ClientAccount, Line> lines = new LinkedHashMap<>();

  private int running;

  public WorkerPool(long member, ClientLimits clientLimits) {
    this("balsa-" + member + "-client-worker", THREADS, clientLimits);
  }

  /** A pool for one kind of work, with a name for its threads. */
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
   * Runs work that answers the exchange, or refuses it if too many tasks wait.
   *
   * @param dropped runs in its place if it is not to be run: too much is waiting, or the request is
   *     over when its turn comes; runs after it if it fails
   */
  public void run(Exchange exchange, Runnable work, Runnable dropped) {
    ClientAccount client = exchange.client();
    ApiError refused =
        clientLimits.refusal(client, places.take(client.work, 1), "work waiting for a thread");
    if (refused != null) {
      dropped.run();
      exchange.answer(refused);
      return;
    }
    exchange.endWithConnection();
    add(client, new Work(exchange, work, dropped));
    begin();
  }

  /**
   * As {@link #run(Exchange, Runnable, Runnable)}, for work that needs no cleaning up when it is
   * dropped.
   */
  public void run(Exchange exchange, Runnable work) {
    run(exchange, work, () -> {});
  }

  private synchronized void add(ClientAccount client, Work work) {
    lines.computeIfAbsent(client, any -> new Line()).waiting.add(work);
  }

  /** Gives waiting tasks to the free threads. */
  private void begin() {
    for (Work next = take(); next != null; next = take()) {
      Work work = next;
      ClientAccount client = work.exchange.client();
      places.giveBack(client.work, 1);
      try {
        executor.execute(() -> {
          try {
            run(work);
          } finally {
            ended(client);
            begin();
          }
        });
      } catch (RejectedExecutionException closed) {
        ended(client);
        work.dropped.run();
        work.exchange.answer(ApiError.busy());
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
      LOG.log(Level.ERROR, "the work for a request failed", failure);
      work.exchange.fail(failure);
      work.dropped.run();
    }
  }

  /** The next work, or null if there is none, or no thread for it. */
  private synchronized @Nullable Work take() {
    if (running == executor.getMaximumPoolSize()) {
      return null;
    }
    Iterator<Map.Entry<ClientAccount, Line>> turns = lines.entrySet().iterator();
    while (turns.hasNext()) {
      Map.Entry<ClientAccount, Line> turn = turns.next();
      Line line = turn.getValue();
      if (line.running < THREADS_EACH && !line.waiting.isEmpty()) {
        turns.remove();
        lines.put(turn.getKey(), line);
        line.running++;
        running++;
        return line.waiting.remove();
      }
    }
    return null;
  }

  private synchronized void ended(ClientAccount client) {
    running--;
    Line line = lines.get(client);
    if (line != null) {
      line.running--;
      if (line.running == 0 && line.waiting.isEmpty()) {
        lines.remove(client);
      }
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
