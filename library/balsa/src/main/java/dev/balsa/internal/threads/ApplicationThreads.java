package dev.balsa.internal.threads;

import dev.balsa.log.Completions;
import dev.balsa.node.NanoClock;
import dev.balsa.node.sessions.SessionTicker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threading environment of the application: how calls wait, where callbacks run, and which
 * clock they read. Production uses real threads and time; the test kit supplies simulated ones.
 * Thread-safe.
 */
public interface ApplicationThreads extends NanoClock {
  /*
   * The node's futures complete on its own threads, and so do any stages chained to them. A slow
   * stage would stall the state machine, and one that waits for another response would deadlock.
   * Applications therefore only get futures that complete on the completion executor, on which a
   * blocked callback delays no other.
   * CompletableFuture.thenApplyAsync is not sufficient, because it propagates failures on the
   * thread that completes the source.
   */

  /**
   * Waits until a future completes, normally or exceptionally.
   *
   * @param nanos the maximum time to wait
   * @return whether the future has completed
   * @throws IllegalStateException in {@link NonBlocking} code
   */
  boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;

  /**
   * Returns the wall-clock time in milliseconds. It may jump, and it advances while the machine is
   * suspended.
   */
  long wallMillis();

  /** Returns a positive random number, for an ID such as that of a lease. */
  long randomId();

  /**
   * Returns an executor that runs each task on a dedicated thread, so tasks may block. It is only
   * for the application's code, which can starve it; Balsa's own work uses {@link Workers}.
   */
  Executor callbacks();

  /** Returns the executor that completes the application's futures. It may reuse threads. */
  default Executor completions() {
    return callbacks();
  }

  /**
   * Returns the executor that calls listeners and completes their terminations, so that they do not
   * wait behind the callbacks of futures. It may reuse threads.
   */
  default Executor listeners() {
    return callbacks();
  }

  /**
   * Returns the executor that continues an asynchronous write between its requests. It runs the
   * application's codecs, but never a callback. It may reuse threads.
   */
  default Executor steps() {
    return callbacks();
  }

  /**
   * Returns the executor for reads of the store that need the disk. It has few threads and rejects
   * nothing, so each user must limit the number of its tasks.
   */
  default Executor readers() {
    return callbacks();
  }

  /** Like {@link #callbacks}, but for tasks that are many and last long. */
  default Executor virtualThreads() {
    return callbacks();
  }

  /** Interrupts a thread of {@link #callbacks} or {@link #virtualThreads}. */
  default void interrupt(Thread thread) {
    thread.interrupt();
  }

  /** Returns whether a thread that was started has ended. */
  default boolean hasEnded(Thread thread) {
    return !thread.isAlive();
  }

  /**
   * Receives what a callback or an asynchronous call throws, so that an assertion can fail a test.
   */
  default void onThrown(Throwable failure) {}

  /** Returns whether a throwable only unwinds a thread whose simulated process has ended. */
  default boolean isEndOfProcess(Throwable thrown) {
    return false;
  }

  /**
   * Is called, without any lock, just before the application learns that it has a hold or who
   * leads. A test can pause the process here, between a check and the act that relies on it.
   */
  default void onHoldReported() {}

  /**
   * Starts a daemon thread that may block, and that the application's threads cannot starve. If the
   * process cannot have another thread now, it starts later.
   */
  Thread start(String name, Runnable task);

  /** Keeps what {@link #schedule} and {@link #start} need until a future completes. */
  default void reserveUntil(CompletableFuture<?> end) {}

  /** Runs a task that must not block after a delay. */
  void schedule(Duration delay, Runnable task);

  /** Returns a new future that the application can safely block on. */
  <T extends @Nullable Object> ApplicationFuture<T> future();

  /** Returns a ticker that runs a short task periodically on a thread with the given name. */
  SessionTicker ticker(String name, int pauseMillis);

  /**
   * Maps a result, and completes the returned future, on a thread of an executor.
   *
   * @param mapper the mapping function; if it throws, the returned future fails with that exception
   * @return a future for the mapped result, which fails with the same exception as the source
   */
  default <A extends @Nullable Object, T extends @Nullable Object> ApplicationFuture<T> after(
      CompletableFuture<A> source, Function<A, T> mapper, Executor executor) {
    ApplicationFuture<T> mapped = future();
    var _ =
        source.whenCompleteAsync(
            (result, failure) -> {
              if (failure != null) {
                mapped.completeExceptionally(Completions.cause(failure));
                return;
              }
              try {
                mapped.complete(mapper.apply(result));
              } catch (Throwable thrown) {
                mapped.completeExceptionally(thrown);
              }
            },
            executor);
    return mapped;
  }
}
