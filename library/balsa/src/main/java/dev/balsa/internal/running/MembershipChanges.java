package dev.balsa.internal.running;

import dev.balsa.Member;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.ChangeOptions;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.MembershipView;
import dev.balsa.node.driver.RaftNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Changes the members, leader or level, and blocks until the outcome is known. Thread-safe. */
public final class MembershipChanges {
  private final RaftNode node;
  private final ApplicationThreads threads;

  /** The node retains every future that it returns for its termination, so requests share one. */
  private final CompletableFuture<?> terminated;

  public MembershipChanges(RaftNode node, ApplicationThreads threads) {
    this.node = node;
    this.threads = threads;
    this.terminated = node.terminated();
  }

  public void addVoter(Member added) {
    request(Kind.ADD_VOTER, added.id(), added.address());
  }

  public void addLearner(Member added) {
    request(Kind.ADD_LEARNER, added.id(), added.address());
  }

  public void remove(long id) {
    request(Kind.REMOVE, id, "");
  }

  public void transferLeadership(long id) {
    request(Kind.TRANSFER_LEADERSHIP, id, "");
  }

  public int upgrade() {
    RetriedCode.check();
    // The node limits the wait.
    CompletableFuture<Integer> level = node.upgrade();
    await(level);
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
    RetriedCode.check();
    if (id < 1 || id != MemberId.number(id)) {
      throw new IllegalArgumentException("invalid member ID " + id);
    }
    int timeoutMillis = node.settings().limits().timeouts().changeTimeoutMillis();
    CompletableFuture<MembershipView> members =
        node.requestChange(
            new ChangeRequest(kind, id, address), ChangeOptions.within(timeoutMillis));
    try {
      // The node limits the wait.
      await(CompletableFuture.anyOf(members, terminated));
    } catch (UnknownOutcomeException stopped) {
      // A member that has removed itself stops right after the request has succeeded.
      if (!members.isDone()) {
        throw stopped;
      }
    }
    if (members.cancel(false)) {
      throw new UnknownOutcomeException(
          "stopped waiting for the leader's response; check the result with status()");
    }
    try {
      members.join();
    } catch (CompletionException failed) {
      throw Failures.convert(failed);
    }
  }

  /** Returns early, with the interrupt status set, if the thread is interrupted. */
  private void await(CompletableFuture<?> future) {
    try {
      threads.await(future, Long.MAX_VALUE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
