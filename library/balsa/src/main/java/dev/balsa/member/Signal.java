package dev.balsa.member;

import java.util.concurrent.CompletableFuture;

/** Wakes one thread, so that it checks its condition again. Any thread may raise it. */
public final class Signal {
  private volatile CompletableFuture<Boolean> raised = new CompletableFuture<>();

  /** Ends the present wait, or else the next one. Never blocks. */
  public void raise() {
    raised.complete(true);
  }

  /** Waits until the signal is raised or the time is over. */
  public void await(Deadline deadline) throws InterruptedException {
    deadline.threads().await(raised, deadline.leftNanos());
    // A raise before this line is not missed: the caller checks its condition afterwards.
    raised = new CompletableFuture<>();
  }
}
