package dev.balsa.internal.threads;

import dev.balsa.exception.RejectedException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs a blocking call on its own thread, and interrupts it when its result is not wanted. */
public final class AsyncCall<T extends @Nullable Object> {
  private static final ThreadLocal<AsyncCall<?>> CURRENT = new ThreadLocal<>();

  private final ApplicationThreads threads;
  private final Callable<T> call;
  private final ApplicationFuture<T> future;
  private final UnreceivedResult unreceived = new UnreceivedResult();

  /** Completes when the result has been delivered or given back. */
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

  private volatile boolean isStopped;

  /** The thread while it is in the call. Guarded by this. */
  private @Nullable Thread runner;

  private AsyncCall(ApplicationThreads threads, Callable<T> call) {
    this.threads = threads;
    this.call = call;
    this.future = threads.future();
  }

  /** Creates a call that has not started. */
  public static <T extends @Nullable Object> AsyncCall<T> create(
      ApplicationThreads threads, Callable<T> call) {
    AsyncCall<T> created = new AsyncCall<>(threads, call);
    created.future.onInterrupt(created::interrupt);
    // A timeout completes the future without canceling it. Only cancel(false) lets the call finish.
    var unused =
        created.future.whenComplete((result, failure) -> {
          if (!created.future.isCancelled()) {
            created.interrupt();
          }
        });
    return created;
  }

  /** Starts the call on a thread of {@link ApplicationThreads#callbacks}. */
  public CompletableFuture<T> start() {
    if (isStopped) {
      future.completeExceptionally(closed(null));
      finished.complete(true);
    } else {
      threads.callbacks().execute(this::runAndFinish);
    }
    return future;
  }

  public CompletableFuture<?> finished() {
    return finished;
  }

  /** Returns whether the calling thread is the one of this call. */
  public boolean isCurrent() {
    return equals(CURRENT.get());
  }

  /** Interrupts the call because its instance has stopped. The future still gets its outcome. */
  public void stop() {
    isStopped = true;
    interrupt();
  }

  /**
   * Records that the calling thread has removed an element from a queue or deque. If the thread
   * runs an asynchronous call that returns the element after its future was canceled or timed out,
   * the element is put back. On any other thread, this method does nothing.
   *
   * @param putBack must not refer to the element, or that could never be garbage collected
   */
  public static void onRemoved(
      Object element, UnreceivedResult.Source source, UnreceivedResult.Step putBack) {
    AsyncCall<?> current = CURRENT.get();
    if (current != null) {
      current.unreceived.onRemoved(element, source, putBack);
    }
  }

  private static RejectedException closed(@Nullable Throwable cause) {
    return new RejectedException(RejectedException.Reason.CLOSED, "Balsa has stopped", cause);
  }

  private void runAndFinish() {
    CURRENT.set(this);
    try {
      run();
    } finally {
      CURRENT.remove();
      finished.complete(true);
    }
  }

  private void run() {
    if (!begin()) {
      future.completeExceptionally(closed(null));
      return;
    }
    T result;
    try {
      result = call.call();
    } catch (Throwable thrown) {
      threads.onThrown(thrown);
      end();
      future.completeExceptionally(
          isStopped && thrown instanceof InterruptedException ? closed(thrown) : thrown);
      return;
    }
    end();
    if (!future.complete(result)) {
      unreceived.giveBack(result);
    }
  }

  private synchronized boolean begin() {
    if (future.isDone() || isStopped) {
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
}
