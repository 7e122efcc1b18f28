package dev.balsa.internal.member;

import dev.balsa.Member;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage.ForwardedChange.Kind;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.driver.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Changes the members, leader or level, and blocks until the outcome is known. Thread-safe. */
record MembershipChanges(RaftNode node, ApplicationThreads threads) {
  void addVoter(Member added) {
    request(Kind.ADD_VOTER, added.id(), added.address());
  }

  void addLearner(Member added) {
    request(Kind.ADD_LEARNER, added.id(), added.address());
  }

  void remove(long id) {
    try {
      request(Kind.REMOVE, id, "");
    } catch (UnknownOutcomeException unknown) {
      // A member that removes itself may stop before the response arrives.
      if (id != MemberId.number(node.settings().member()) || !awaitRemoval()) {
        throw unknown;
      }
    }
  }

  void transferLeadership(long id) {
    request(Kind.TRANSFER_LEADERSHIP, id, "");
  }

  int upgrade() {
    // The node limits the wait.
    CompletableFuture<Integer> level = node.upgrade();
    await(level, Long.MAX_VALUE);
    if (!level.isDone()) {
      throw new UnknownOutcomeException(
          "interrupted while waiting for the upgrade; it is safe to retry");
    }
    try {
      return level.join();
    } catch (CompletionException failed) {
      throw Failures.convert(failed);
    }
  }

  private void request(Kind kind, long id, String address) {
    if (id < 1 || id != MemberId.number(id)) {
      throw new IllegalArgumentException("invalid member ID " + id);
    }
    Deadline deadline =
        Deadline.after(threads, Duration.ofMillis(timeouts().requestTimeoutMillis()));
    while (true) {
      if (node.status().phase() != NodeStatus.Phase.RUNNING) {
        throw new RejectedException(Reason.CLOSED, "this member has stopped");
      }
      ForwardedChangeResponse response = send(kind, id, address);
      switch (response.outcome()) {
        case DONE -> {
          return;
        }
        case REJECTED -> throw new RejectedException(Reason.FAILED_PRECONDITION, response.text());
        case UNKNOWN -> throw new UnknownOutcomeException(response.text());
        case RETRY -> {
          await(new CompletableFuture<>(), timeouts().retryMillis());
          if (deadline.hasExpired() || Thread.currentThread().isInterrupted()) {
            throw new RejectedException(Reason.UNAVAILABLE, response.text());
          }
        }
      }
    }
  }

  private ForwardedChangeResponse send(Kind kind, long id, String address) {
    CompletableFuture<ForwardedChangeResponse> response = node.changes().submit(kind, id, address);
    long timeoutMillis =
        (long) timeouts().requestTimeoutMillis()
            + (kind == Kind.TRANSFER_LEADERSHIP ? 0 : timeouts().changeTimeoutMillis());
    await(CompletableFuture.anyOf(response, node.terminated()), timeoutMillis);
    response.cancel(false);
    if (response.isCancelled()) {
      throw new UnknownOutcomeException(
          "stopped waiting for the leader's response; check the result with status()");
    }
    return response.join();
  }

  private boolean awaitRemoval() {
    await(node.terminated(), timeouts().requestTimeoutMillis());
    return node.status().phase() == NodeStatus.Phase.REMOVED;
  }

  /** Returns early, with the interrupt status set, if the thread is interrupted. */
  private void await(CompletableFuture<?> future, long millis) {
    try {
      threads.await(future, TimeUnit.MILLISECONDS.toNanos(millis));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private NodeLimits.Timeouts timeouts() {
    return node.settings().limits().timeouts();
  }
}
