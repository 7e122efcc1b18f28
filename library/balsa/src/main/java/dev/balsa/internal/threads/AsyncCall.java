package dev.balsa.internal.threads;

import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.Hold;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs a blocking call on its own thread, which canceling the future interrupts. */
public final class AsyncCall<T extends @Nullable Object> {
  private final ApplicationThreads threads;
  private final Callable<T> call;
  private final ApplicationFuture<T> future;

  /** The thread while it is in the call. Guarded by this. */
  private @Nullable Thread runner;

  private AsyncCall(ApplicationThreads threads, Callable<T> call) {
    this.threads = threads;
    this.call = call;
    this.future = threads.future();
  }

  /** Starts a call on a thread of {@link ApplicationThreads#callbacks}. */
  public static <T extends @Nullable Object> CompletableFuture<T> start(
      ApplicationThreads threads, Callable<T> call) {
    AsyncCall<T> started = new AsyncCall<>(threads, call);
    started.future.onInterrupt(started::interrupt);
    threads.callbacks().execute(started::run);
    return started.future;
  }

  private void run() {
    if (!begin()) {
      return;
    }
    T result;
    try {
      result = call.call();
    } catch (Throwable thrown) {
      end();
      future.completeExceptionally(thrown);
      return;
    }
    end();
    if (!future.complete(result)) {
      release(result);
    }
  }

  private synchronized boolean begin() {
    if (future.isDone()) {
      return false;
    }
    runner = Thread.currentThread();
    return true;
  }

  /** Clears the interrupt, which is meant for the call and not for what follows on its thread. */
  private synchronized void end() {
    runner = null;
    Thread.interrupted();
  }

  private synchronized void interrupt() {
    if (runner != null) {
      threads.interrupt(runner);
      runner = null;
    }
  }

  /** Releases a hold that the application will never see, because the future was already done. */
  private static void release(@Nullable Object result) {
    Object value = result instanceof Optional<?> optional ? optional.orElse(null) : result;
    if (value instanceof Hold hold) {
      try {
        hold.close();
      } catch (LockLostException lost) {
        // Nothing relied on the hold.
      }
    }
  }
}
