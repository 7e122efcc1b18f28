package dev.balsa.internal.member;

import dev.balsa.core.MembershipTarget;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.node.MembershipView;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.driver.RaftNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A membership change computed by an application function.
 *
 * @param function maps the current membership to the desired one
 */
record MemberChange(
    RaftNode node, ApplicationThreads threads, UnaryOperator<MembershipTarget> function) {
  /*
   * The node computes a change on its consensus thread, where application code must not run. The
   * first request therefore only reads the current membership. The function is then called, and a
   * second request submits its result if the membership is unchanged. Only the leader returns the
   * membership; other members reject the request before the function is called.
   */

  /**
   * Submits the change. The future completes on a thread of {@link ApplicationThreads#callbacks}.
   */
  CompletableFuture<MembershipView> request() {
    CompletableFuture<MembershipView> result = threads.future();
    request(result, null, null);
    return result;
  }

  /**
   * Submits one attempt, and retries if the membership has changed.
   *
   * @param before the function's argument, or null if it has not been called yet
   * @param desired the function's result
   */
  private void request(
      CompletableFuture<MembershipView> result,
      @Nullable MembershipTarget before,
      @Nullable MembershipTarget desired) {
    AtomicReference<@Nullable MembershipTarget> others = new AtomicReference<>();
    var unused =
        node.changeMembers(
                now -> {
                  if (desired != null && now.equals(before)) {
                    return desired;
                  }
                  others.set(now);
                  throw new IllegalStateException("the membership changed concurrently");
                })
            .whenCompleteAsync(
                (members, failure) -> {
                  MembershipTarget now = others.get();
                  if (now != null) {
                    compute(result, now);
                  } else if (failure != null) {
                    result.completeExceptionally(failure);
                  } else {
                    result.complete(members);
                  }
                },
                threads.callbacks());
  }

  private void compute(CompletableFuture<MembershipView> result, MembershipTarget now) {
    MembershipTarget desired;
    try {
      desired = function.apply(now);
    } catch (Throwable wrong) {
      result.completeExceptionally(
          new NotDone(NotDone.Reason.REFUSED, String.valueOf(wrong.getMessage())));
      return;
    }
    request(result, now, desired);
  }
}
