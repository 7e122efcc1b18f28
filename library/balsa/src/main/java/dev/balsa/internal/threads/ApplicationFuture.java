package dev.balsa.internal.threads;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future that is returned to the application. Its blocking methods fail in {@link NonBlocking}
 * code.
 */
public class ApplicationFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  /** Whether the application has asked for the outcome, or has added a stage that gets it. */
  protected volatile boolean isObserved;

  private final AtomicInteger unobservingDependents = new AtomicInteger();

  private volatile @Nullable Supplier<Throwable> cancellationCause;

  /** Creates an incomplete future. */
  public ApplicationFuture() {}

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
    return super.cancel(mayInterruptIfRunning);
  }

  /** Runs code that adds one dependent, which does not pass the outcome to the application. */
  <R> R unobserved(Supplier<R> addDependent) {
    unobservingDependents.incrementAndGet();
    boolean wasObserved = isObserved;
    R result = addDependent.get();
    isObserved = wasObserved;
    return result;
  }

  /** Counts other dependents as observers, such as that of {@link CompletableFuture#allOf}. */
  void noteDependents() {
    if (getNumberOfDependents() > unobservingDependents.get()) {
      isObserved = true;
    }
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    return unobserved(() -> super.orTimeout(timeout, unit));
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    return unobserved(() -> super.completeOnTimeout(value, timeout, unit));
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    isObserved = true;
    return new ApplicationFuture<>();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    NonBlocking.check();
    isObserved = true;
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    NonBlocking.check();
    isObserved = true;
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    NonBlocking.check();
    isObserved = true;
    return super.join();
  }
}
