package dev.balsa.internal.requests;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation of one or more requests that has not started. It is written once, and runs either on
 * the calling thread or without a thread. The functions between its steps must not block, unless it
 * is only ever awaited.
 *
 * @param <T> the type of the result
 */
public interface Steps<T extends @Nullable Object> {
  /** Runs all steps on the calling thread. */
  T await();

  /** Runs the first step. Those that follow a wait run on {@link ApplicationThreads#steps}. */
  CompletableFuture<T> start(Sender sender);

  /** Sends the writes of asynchronous steps. */
  interface Sender {
    /**
     * Sends a write now.
     *
     * @throws RejectedException if it must no longer be sent
     */
    <A extends @Nullable Object> CompletableFuture<A> send(PendingResult.Source<A> request);
  }

  /** Continues with the steps that a function derives from the result. */
  default <U extends @Nullable Object> Steps<U> then(Function<T, Steps<U>> next) {
    return new Then<>(this, next);
  }

  /** Maps the result. */
  default <U extends @Nullable Object> Steps<U> as(Function<T, U> next) {
    return then(result -> done(next.apply(result)));
  }

  /** Continues with other steps if these are rejected. */
  default Steps<T> ifRejected(Function<RejectedException, Steps<T>> next) {
    return new IfRejected<>(this, next);
  }

  /** Runs an action after these steps, however they end. */
  default Steps<T> andFinally(Runnable action) {
    return new Finally<>(this, action);
  }

  /** Returns a result that needs no request. */
  static <T extends @Nullable Object> Steps<T> done(T result) {
    return new Done<>(result);
  }

  /** Returns steps that are chosen when they start. */
  static <T extends @Nullable Object> Steps<T> deferred(Supplier<Steps<T>> steps) {
    return done(true).then(now -> steps.get());
  }

  /** See {@link #done}. */
  record Done<T extends @Nullable Object>(T result) implements Steps<T> {
    @Override
    public T await() {
      return result;
    }

    @Override
    public CompletableFuture<T> start(Sender sender) {
      return CompletableFuture.completedFuture(result);
    }
  }

  /** See {@link #then}. */
  record Then<A extends @Nullable Object, T extends @Nullable Object>(
      Steps<A> first, Function<A, Steps<T>> next) implements Steps<T> {
    @Override
    public T await() {
      // A loop, so that retries do not deepen the stack.
      Steps<T> rest = this;
      while (rest instanceof Then<?, T> then) {
        rest = then.advance();
      }
      return rest.await();
    }

    private Steps<T> advance() {
      return next.apply(first.await());
    }

    @Override
    public CompletableFuture<T> start(Sender sender) {
      return first.start(sender).thenCompose(result -> next.apply(result).start(sender));
    }
  }

  /** See {@link #ifRejected}. */
  record IfRejected<T extends @Nullable Object>(
      Steps<T> first, Function<RejectedException, Steps<T>> next) implements Steps<T> {
    @Override
    public T await() {
      try {
        return first.await();
      } catch (RejectedException rejected) {
        return next.apply(rejected).await();
      }
    }

    @Override
    public CompletableFuture<T> start(Sender sender) {
      return first
          .start(sender)
          .exceptionallyCompose(failure ->
              Failures.convert(failure) instanceof RejectedException rejected
                  ? next.apply(rejected).start(sender)
                  : CompletableFuture.failedFuture(failure));
    }
  }

  /** See {@link #andFinally}. */
  record Finally<T extends @Nullable Object>(Steps<T> first, Runnable action) implements Steps<T> {
    @Override
    public T await() {
      try {
        return first.await();
      } finally {
        action.run();
      }
    }

    @Override
    public CompletableFuture<T> start(Sender sender) {
      return first.start(sender).whenComplete((result, failure) -> action.run());
    }
  }

  /**
   * Waits until a future completes, a time elapses, or the thread is interrupted, which keeps its
   * interrupt status. The result is whether the future has completed.
   */
  record Wait(ApplicationThreads threads, CompletableFuture<?> future, long nanos)
      implements Steps<Boolean> {
    @Override
    public Boolean await() {
      try {
        return threads.await(future, nanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    @Override
    public CompletableFuture<Boolean> start(Sender sender) {
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      var _ = future.whenComplete((result, failure) -> ended.complete(true));
      threads.schedule(Duration.ofNanos(nanos), () -> ended.complete(false));
      return threads.after(ended, isDone -> isDone, threads.steps());
    }
  }
}
