package dev.balsa;

import dev.balsa.node.RequestException.NotDone;
import dev.balsa.requests.Requests;
import dev.balsa.requests.TransactionRequests;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs a transaction body, and retries it until it commits without a conflict. */
record Transactions(Requests requests) {
  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int PAUSE_DOUBLINGS_MAX = 7;

  <R extends @Nullable Object> R run(Function<Transaction, R> body) {
    long deadlineNanos = requests.deadlineNanos();
    for (int lost = 0; ; lost++) {
      var own = new Transaction(new TransactionRequests(requests, requests.state().await()));
      R result = body.apply(own);
      if (own.commit()) {
        return result;
      }
      if (requests.isOver(deadlineNanos)) {
        throw new NotDone(
            NotDone.Reason.OVERLOADED,
            "the transaction kept conflicting with concurrent writes; it is safe to retry");
      }
      pause(lost);
    }
  }

  /** Sleeps for a randomized, exponentially increasing time to resolve repeated conflicts. */
  private void pause(int lost) {
    long nowNanos = requests.threads().nanos();
    long longest = PAUSE_NANOS_MIN << Math.min(lost, PAUSE_DOUBLINGS_MAX);
    try {
      requests
          .threads()
          .await(new CompletableFuture<>(), new SplittableRandom(nowNanos).nextLong(longest));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotDone(NotDone.Reason.LOST, "interrupted between attempts; no changes were made");
    }
  }
}
