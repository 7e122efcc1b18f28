package dev.balsa.internal.remote;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.threads.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that is requested from the cluster when it is first needed. Callers receive it in the
 * order of their calls. Confined to the event loop.
 */
final class Lazy<T> {
  private record Waiter<T>(
      Deadline deadline, Consumer<T> onValue, Consumer<RuntimeException> onFailure) {}

  private final EventLoop loop;
  private final Supplier<CompletableFuture<T>> request;
  private List<Waiter<T>> waiters = new ArrayList<>();
  private boolean isLoading;
  private @Nullable T value;

  /**
   * Creates the value without sending a request.
   *
   * @param request is repeated while it times out and a caller still has time
   */
  Lazy(EventLoop loop, Supplier<CompletableFuture<T>> request) {
    this.loop = loop;
    this.request = request;
  }

  void get(Deadline deadline, Consumer<T> onValue, Consumer<RuntimeException> onFailure) {
    if (value != null) {
      onValue.accept(value);
    } else {
      waiters.add(new Waiter<>(deadline, onValue, onFailure));
      load();
    }
  }

  @Nullable T peek() {
    return value;
  }

  /** Discards the value, unless it has already been replaced. */
  void invalidate(T stale) {
    if (stale.equals(value)) {
      value = null;
    }
  }

  private void load() {
    if (!isLoading) {
      isLoading = true;
      loop.when(request.get(), this::loaded, this::failed);
    }
  }

  private void loaded(T loaded) {
    value = loaded;
    takeWaiters().forEach(waiter -> waiter.onValue.accept(loaded));
  }

  private void failed(RuntimeException failure) {
    boolean isTransient =
        failure instanceof RejectedException rejected
            && (rejected.reason() == RejectedException.Reason.UNAVAILABLE
                || rejected.reason() == RejectedException.Reason.OVERLOADED);
    for (Waiter<T> waiter : takeWaiters()) {
      if (isTransient && !waiter.deadline.hasExpired()) {
        get(waiter.deadline, waiter.onValue, waiter.onFailure);
      } else {
        waiter.onFailure.accept(failure);
      }
    }
  }

  private List<Waiter<T>> takeWaiters() {
    List<Waiter<T>> taken = waiters;
    waiters = new ArrayList<>();
    isLoading = false;
    return taken;
  }
}
