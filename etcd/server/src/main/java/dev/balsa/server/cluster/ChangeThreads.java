package dev.balsa.server.cluster;

import dev.balsa.node.RequestException;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.Limit;
import dev.balsa.server.limits.LimitTracker;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Runs a limited number of membership changes, each on a virtual thread. Thread-safe. */
final class ChangeThreads {
  static final int CHANGES_MAX = 16;

  private final Semaphore permits = new Semaphore(CHANGES_MAX);
  private final LimitTracker tracker;

  ChangeThreads(LimitTracker tracker) {
    this.tracker = tracker;
    tracker.register(
        Limit.MEMBERSHIP_CHANGES, () -> CHANGES_MAX - permits.availablePermits(), CHANGES_MAX);
  }

  /**
   * Starts a change, or rejects it with "too many requests" at the limit. If the change throws, the
   * future fails with an unknown outcome.
   *
   * @param client the client or forwarding member, for the log
   */
  CompletableFuture<ChangeOutcome> start(String client, Callable<ChangeOutcome> change) {
    if (!permits.tryAcquire()) {
      tracker.reached(Limit.MEMBERSHIP_CHANGES, client, "rejected a membership change");
      return CompletableFuture.completedFuture(new ChangeOutcome.Rejected(ApiError.busy()));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return change.call();
          } catch (Exception e) {
            throw new RequestException.Unknown(e.toString());
          } finally {
            permits.release();
          }
        },
        Thread.ofVirtual().name("balsa-member-change")::start);
  }
}
