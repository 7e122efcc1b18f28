package dev.balsa.internal.threads;

import dev.balsa.core.Check;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A listener, action or observer of the application, and the subscription that removes it. This
 * object has the only reference to the listener, so every call goes through {@link #invoke}. No
 * call starts after it has ended, and closing waits for the running ones. Thread-safe.
 *
 * @param <L> the type of the listener
 */
public final class Callback<L> implements Subscription, CloseScope {
  /** How long closing waits for running callbacks. */
  static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private static final ScopedValue<Callback<?>> CURRENT = ScopedValue.newInstance();

  private final ApplicationThreads threads;
  private final Termination ended;

  /** Completes when this callback has ended and its last call has returned. */
  final CompletableFuture<Boolean> finished = new CompletableFuture<>();

  /** Whether a call has returned normally before this callback ended, once that is known. */
  private final CompletableFuture<Boolean> wasCalled = new CompletableFuture<>();

  /** The threads that are in a call. Guarded by this. */
  private final List<Thread> callers = new ArrayList<>();

  /** Null once ended, so that a subscription that the application keeps does not retain it. */
  private volatile @Nullable L listener;

  public Callback(ApplicationThreads threads, L listener) {
    this.threads = threads;
    this.ended = new Termination(threads, threads.listeners());
    this.listener = Objects.requireNonNull(listener, "listener");
    AsyncCall.onCreated(this);
  }

  /**
   * Passes the listener to the call on this thread, unless this callback has ended. Rethrows what
   * the call throws, unless that only results from the end of this callback.
   */
  public void invoke(Consumer<L> call) {
    report(each -> {
      call.accept(each);
      wasCalled.complete(true);
    });
  }

  /** Like {@link #invoke}, for a report of a failure, which is not the first call. */
  public void report(Consumer<L> call) {
    L current;
    synchronized (this) {
      current = listener;
      if (current == null) {
        return;
      }
      Check.that(!finished.isDone(), "no call may start after a callback has finished");
      callers.add(Thread.currentThread());
    }
    try {
      ScopedValue.where(CURRENT, this).run(() -> call.accept(current));
    } catch (Throwable failure) {
      threads.onThrown(failure);
      if (!isCausedByClose(failure)) {
        throw failure;
      }
    } finally {
      synchronized (this) {
        callers.remove(Thread.currentThread());
      }
      finishIfIdle();
    }
  }

  /**
   * Returns a task that passes the current state to the listener, unless the last call succeeded
   * with an equal one.
   *
   * @param state returns the current state, or null while it is unknown
   */
  public <S> SerialTask reporter(String name, Supplier<@Nullable S> state, BiConsumer<L, S> call) {
    AtomicReference<@Nullable S> reported = new AtomicReference<>();
    Runnable step =
        () -> {
          S current = hasEnded() ? null : state.get();
          if (current != null && !current.equals(reported.get())) {
            reported.set(null);
            invoke(each -> call.accept(each, current));
            reported.set(current);
          }
        };
    return new SerialTask(name, threads, threads.listeners(), step);
  }

  public boolean hasEnded() {
    return listener == null;
  }

  @Override
  public boolean isClosing() {
    return hasEnded();
  }

  /** Runs an action that must not block when this callback ends, or now if it has ended. */
  public void whenEnded(Runnable action) {
    var _ = ended.whenComplete((nothing, failure) -> action.run());
  }

  /**
   * Ends this callback on behalf of the source of its events. Never blocks.
   *
   * @param cause the failure of the source, or null; the closing of the instance is not a failure
   */
  public void end(@Nullable Throwable cause) {
    listener = null;
    if (cause == null || CloseScope.isRejection(cause)) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(cause);
    }
    finishIfIdle();
  }

  private void finishIfIdle() {
    synchronized (this) {
      if (listener != null || !callers.isEmpty()) {
        return;
      }
    }
    wasCalled.complete(false);
    finished.complete(true);
  }

  /** Waits until this callback has finished, unless it is the caller. */
  void awaitFinished(Deadline deadline) {
    synchronized (this) {
      if (callers.contains(Thread.currentThread())) {
        return;
      }
    }
    deadline.awaitUninterruptibly(finished);
  }

  /** Returns whether the calling thread is in a callback. */
  public static boolean isCalling() {
    return CURRENT.isBound();
  }

  @Override
  public CompletableFuture<@Nullable Void> terminated() {
    return ended.shared();
  }

  @Override
  public boolean awaitFirstCall(Duration timeout) throws InterruptedException {
    RetriedCode.check();
    threads.await(wasCalled, Deadline.after(threads, timeout).remainingNanos());
    boolean isCalled = wasCalled.getNow(false);
    if (!isCalled && ended.isCompletedExceptionally()) {
      Throwable cause = ended.exceptionNow();
      throw cause instanceof RuntimeException failure ? failure : new IllegalStateException(cause);
    }
    return isCalled;
  }

  @Override
  public void close() {
    end(null);
    awaitFinished(Deadline.after(threads, CLOSE_WAIT));
  }
}
