package dev.balsa.server.auth;

import dev.balsa.server.auth.PasswordQueue.Attempt;
import dev.balsa.server.limits.Limit;
import dev.balsa.server.limits.LimitTracker;
import dev.balsa.server.rpc.Call;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs bcrypt on dedicated threads, in the order of a {@link PasswordQueue}, so that a flood of
 * logins cannot take the processors from other requests. Thread-safe.
 */
final class PasswordThreads implements AutoCloseable {
  private final int threads;
  private final LimitTracker tracker;
  private final ThreadPoolExecutor executor;

  /** Guarded by {@code this}. */
  private final PasswordQueue queue = new PasswordQueue();

  /** Guarded by {@code this}. */
  private int busy;

  PasswordThreads(long member, int threads, LimitTracker tracker) {
    this.threads = threads;
    this.tracker = tracker;
    executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("balsa-" + member + "-passwords", true),
            new ThreadPoolExecutor.DiscardPolicy());
    executor.allowCoreThreadTimeOut(true);
    tracker.register(Limit.PASSWORD_THREADS, this::busy, threads);
  }

  /**
   * Runs a task as if by {@link Call#run}, unless the call ends first.
   *
   * @param user the existing user that the call logs in as, or "" if it sets a password
   */
  void run(Call call, String user, Runnable task) {
    Attempt attempt = new Attempt(call.client(), call.memory(), user, () -> call.run(task));
    if (add(attempt)) {
      executor.execute(this::runNext);
    } else {
      tracker.reached(Limit.PASSWORD_THREADS, call.client().name(), "a password check waits");
    }
    call.cancelOnDisconnect();
    call.onEnd(() -> remove(attempt));
  }

  /** Lowers the priority of a call's connection, because it sent a wrong password. */
  synchronized void failed(Call call) {
    queue.failed(call.memory());
  }

  /** Queues an attempt, and returns whether it claimed an idle thread. */
  private synchronized boolean add(Attempt attempt) {
    queue.add(attempt);
    if (busy == threads) {
      return false;
    }
    busy++;
    return true;
  }

  private synchronized void remove(Attempt attempt) {
    queue.remove(attempt);
  }

  private void runNext() {
    Attempt attempt = next();
    if (attempt != null) {
      try {
        attempt.task.run();
      } finally {
        executor.execute(this::runNext);
      }
    }
  }

  private synchronized @Nullable Attempt next() {
    Attempt next = queue.poll();
    if (next == null) {
      busy--;
    }
    return next;
  }

  private synchronized int busy() {
    return busy;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
