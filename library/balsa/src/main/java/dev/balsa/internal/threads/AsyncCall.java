package dev.balsa.internal.threads;

import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs a blocking call on its own thread, and interrupts it when its result is not wanted. */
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
    // A timeout completes the future without canceling it. Only cancel(false) lets the call finish.
    var unused =
        started.future.whenComplete((result, failure) -> {
          if (!started.future.isCancelled()) {
            started.interrupt();
          }
        });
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

  /** Closes what the application will never see, because the future was already done. */
  private static void release(@Nullable Object result) {
    try {
      switch (result) {
        case Optional<?> optional -> optional.ifPresent(AsyncCall::release);
        case List<?> list -> list.forEach(AsyncCall::release);
        case Delivery<?> delivery -> delivery.redeliverAfter(Duration.ZERO);
        case Hold hold -> hold.close();
        case Subscription subscription -> subscription.close();
        case Registration<?> registration -> registration.close();
        case LeaderElection election -> election.close();
        case null, default -> {}
      }
    } catch (LockLostException lost) {
      // Nothing relied on the hold.
    }
  }
}
