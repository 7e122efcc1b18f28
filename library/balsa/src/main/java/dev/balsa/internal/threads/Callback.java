package dev.balsa.internal.threads;

import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.Subscription;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listener, action or observer of the application, and the subscription that removes it. This
 * object has the only reference to the listener, so every call goes through {@link #invoke}.
 * Thread-safe.
 *
 * @param <L> the type of the listener
 */
public final class Callback<L> implements Subscription {
  private final ApplicationThreads threads;
  private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

  /** Null once ended, so that a subscription that the application keeps does not retain it. */
  private volatile @Nullable L listener;

  public Callback(ApplicationThreads threads, L listener) {
    this.threads = threads;
    this.listener = Objects.requireNonNull(listener, "listener");
  }

  /** Passes the listener to the call on this thread, unless this callback has ended. */
  public void invoke(Consumer<L> call) {
    L current = listener;
    if (current != null) {
      call.accept(current);
    }
  }

  public boolean hasEnded() {
    return listener == null;
  }

  /** Runs an action that must not block when this callback ends, or now if it has ended. */
  public void whenEnded(Runnable action) {
    var unused = ended.whenComplete((nothing, failure) -> action.run());
  }

  /**
   * Ends this callback on behalf of the source of its events. Never blocks.
   *
   * @param cause the failure of the source, or null; the closing of the instance is not a failure
   */
  public void end(@Nullable Exception cause) {
    listener = null;
    if (cause == null
        || (cause instanceof RejectedException rejected
            && rejected.reason() == RejectedException.Reason.CLOSED)) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(cause);
    }
  }

  @Override
  public CompletableFuture<@Nullable Void> terminated() {
    return threads.<@Nullable Void, @Nullable Void>after(ended, nothing -> null);
  }

  @Override
  public void close() {
    end(null);
  }
}
