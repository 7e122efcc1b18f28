package dev.balsa.internal.threads;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future that is returned to the application. Its blocking methods fail in {@link NonBlocking}
 * code, and {@code cancel(true)} interrupts the task that computes it, if there is one.
 */
public class ApplicationFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private volatile @Nullable Runnable interrupter;
  private volatile @Nullable Supplier<Throwable> cancellationCause;

  /** Creates an incomplete future. */
  public ApplicationFuture() {}

  void onInterrupt(Runnable action) {
    interrupter = action;
  }

  /** Sets the cause of the {@link CancellationException} with which this future is canceled. */
  public void onCancel(Supplier<Throwable> cause) {
    cancellationCause = cause;
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    Supplier<Throwable> cause = cancellationCause;
    if (cause != null) {
      completeExceptionally(new CancellationException().initCause(cause.get()));
    }
    boolean isCanceled = super.cancel(mayInterruptIfRunning);
    Runnable action = interrupter;
    if (isCanceled && mayInterruptIfRunning && action != null) {
      action.run();
    }
    return isCanceled;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new ApplicationFuture<>();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    NonBlocking.check();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    NonBlocking.check();
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    NonBlocking.check();
    return super.join();
  }
}
