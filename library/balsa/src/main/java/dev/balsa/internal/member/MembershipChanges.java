package dev.balsa.internal.member;

import dev.balsa.Member;
import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.node.driver.RaftNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;

/** Changes the membership and the leader, and blocks until the outcome is known. Thread-safe. */
record MembershipChanges(RaftNode node, ApplicationThreads threads) {
  void addVoter(Member added) {
    change(now -> now.withVoter(added.id(), added.address()));
  }

  void addLearner(Member added) {
    change(now -> now.withLearner(added.id(), added.address()));
  }

  void remove(long id) {
    change(now -> now.without(id));
  }

  void transferLeadership(long to) {
    Configuration now = node.status().members().configuration();
    long id = now.isNone() ? to : new MemberNumbers(MembershipTarget.from(now)).id(to);
    await(node.transferLeadership(id));
  }

  private void change(UnaryOperator<MembershipTarget> change) {
    await(
        node.changeMembers(now -> {
          MemberNumbers numbers = new MemberNumbers(now);
          return numbers.withIds(change.apply(numbers.withNumbers()));
        }));
  }

  private void await(CompletableFuture<?> outcome) {
    try {
      threads.await(outcome, Long.MAX_VALUE);
      outcome.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnknownOutcomeException("interrupted while waiting for the leader", e);
    } catch (CompletionException e) {
      throw Failures.convert(e);
    }
  }
}
