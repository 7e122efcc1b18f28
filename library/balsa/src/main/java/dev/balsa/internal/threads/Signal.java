package dev.balsa.internal.threads;

import java.util.concurrent.CompletableFuture;

/** Wakes one thread, so that it checks its condition again. Any thread may raise it. */
public final class Signal {
  private volatile CompletableFuture<Boolean> raised = new CompletableFuture<>();
  private final Runnable onRaise;

  public Signal() {
    this(() -> {});
  }

  /** Creates a signal that runs an action, which must not block, in place of a waiting thread. */
  public Signal(Runnable onRaise) {
    this.onRaise = onRaise;
  }

  /** Wakes the current waiter, or makes the next wait return immediately. Never blocks. */
  public void raise() {
    raised.complete(true);
    onRaise.run();
  }

  /** Waits until the signal is raised or the deadline passes. */
  public void await(Deadline deadline) throws InterruptedException {
    deadline.threads().await(raised, deadline.remainingNanos());
    // A signal raised before this line is not lost, because the caller rechecks its condition.
    raised = new CompletableFuture<>();
  }

  /** Like {@link #await}; see {@link Deadline#awaitUninterruptibly}. */
  public void awaitUninterruptibly(Deadline deadline) {
    deadline.awaitUninterruptibly(raised);
    raised = new CompletableFuture<>();
  }
}
