package dev.balsa;

import dev.balsa.core.MembershipTarget;
import dev.balsa.member.ProgramThreads;
import dev.balsa.node.MembershipView;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.driver.RaftNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A change of the members by a function of the program.
 *
 * @param function makes the wanted members from the present ones
 */
record MemberChange(
    RaftNode node, ProgramThreads threads, UnaryOperator<MembershipTarget> function) {
  /*
   * The node works a change out on its consensus thread, where no code of the program may run. So
   * the first request only reads the present members. Then the function is called, and the next
   * request hands over its result, if the members are still the same. Only a leader returns the
   * members; any other member refuses before the function is called.
   */

  /** Asks the node for it; the future ends on a thread of {@link ProgramThreads#callbacks}. */
  CompletableFuture<MembershipView> request() {
    CompletableFuture<MembershipView> answer = threads.future();
    request(answer, null, null);
    return answer;
  }

  /**
   * Asks once, and again if the members were others.
   *
   * @param before the argument of the function, or null if it was not called yet
   * @param wished its result
   */
  private void request(
      CompletableFuture<MembershipView> answer,
      @Nullable MembershipTarget before,
      @Nullable MembershipTarget wished) {
    AtomicReference<@Nullable MembershipTarget> others = new AtomicReference<>();
    var unused =
        node.changeMembers(
                now -> {
                  if (wished != null && now.equals(before)) {
                    return wished;
                  }
                  others.set(now);
                  throw new IllegalStateException(
                      "the members are others than the function was told");
                })
            .whenCompleteAsync(
                (members, failure) -> {
                  MembershipTarget now = others.get();
                  if (now != null) {
                    workOut(answer, now);
                  } else if (failure != null) {
                    answer.completeExceptionally(failure);
                  } else {
                    answer.complete(members);
                  }
                },
                threads.callbacks());
  }

  private void workOut(CompletableFuture<MembershipView> answer, MembershipTarget now) {
    MembershipTarget wished;
    try {
      wished = function.apply(now);
    } catch (Throwable wrong) {
      answer.completeExceptionally(
          new NotDone(NotDone.Reason.REFUSED, String.valueOf(wrong.getMessage())));
      return;
    }
    request(answer, now, wished);
  }
}
