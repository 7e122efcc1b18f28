package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.BalsaMember;
import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Closing a member or an election never releases anything that is still in use. */
@BalsaTest
class ShutdownTest {
  /** Less than the remainder of a 10 s lease that is renewed after a third of its TTL. */
  private static final Duration WITHIN_LEASE = ofSeconds(5);

  enum Recipe {
    LOCK,
    WRITE_LOCK,
    SEMAPHORE,
    DELIVERY;

    Hold acquire(BalsaMember member) throws InterruptedException {
      return switch (this) {
        case LOCK -> member.lock("l").acquire();
        case WRITE_LOCK -> member.readWriteLock("rw").writeLock().acquire();
        case SEMAPHORE -> member.semaphore("s", 1).acquire(1);
        case DELIVERY ->
            Objects.requireNonNull(member.queue("q", String.class).receive(ofSeconds(60)));
      };
    }
  }

  private TestCluster cluster;
  private int closingId;
  private BalsaMember closing;
  private BalsaMember other;

  @BeforeEach
  void start(TestCluster started) throws InterruptedException {
    cluster = started;
    closingId = LockFaultsTest.follower(cluster);
    closing = cluster.member(closingId);
    other = cluster.member(cluster.leader());
    other.queue("q", String.class).put("a");
  }

  private CompletableFuture<Hold> waiter(BalsaMember member, Recipe recipe) {
    CompletableFuture<Hold> hold = member.async(() -> recipe.acquire(member));
    cluster.advance(ofMillis(100));
    return hold;
  }

  private CompletableFuture<Object> closeInBackground() {
    return other.async(Executors.callable(closing::close));
  }

  @ParameterizedTest
  @EnumSource
  void closeWaitsForTheHolder(Recipe recipe) throws Exception {
    Hold hold = recipe.acquire(closing);
    CompletableFuture<Hold> next = waiter(other, recipe);
    CompletableFuture<Object> closed = closeInBackground();
    cluster.advance(ofSeconds(8));
    assertThat(next).isNotDone();
    assertThat(hold.isHeld()).isTrue();
    assertThat(closing.counter("c").addAndGet(1)).as("the holder can finish its work").isEqualTo(1);
    hold.close();
    assertThat(next).succeedsWithin(ofMillis(100));
    assertThat(closed).succeedsWithin(ofSeconds(1));
  }

  @Test
  void holdOutlastingCloseIsLostAndExpiresWithLease() throws Exception {
    Hold hold = Recipe.LOCK.acquire(closing);
    CompletableFuture<Hold> next = waiter(other, Recipe.LOCK);
    assertThat(closeInBackground()).succeedsWithin(ofSeconds(11));
    assertThat(hold.isHeld()).isFalse();
    assertExpires(next);
  }

  @Test
  void holderDoesNotBlockOwnCloseAndRestartKeepsLease() throws Exception {
    closing.lock("l").lock();
    CompletableFuture<Hold> next = waiter(other, Recipe.LOCK);
    Duration before = cluster.elapsed();
    closing.close();
    assertThat(cluster.elapsed().minus(before)).isLessThan(ofSeconds(1));
    cluster.kill(closingId);
    cluster.start(closingId);
    assertExpires(next);
  }

  @Test
  void waitersLeaveTheirQueuesAndNothingNewIsGranted() throws Exception {
    Hold kept = Recipe.SEMAPHORE.acquire(closing);
    Hold first = Recipe.LOCK.acquire(other);
    CompletableFuture<Hold> canceled = waiter(closing, Recipe.LOCK);
    CompletableFuture<Hold> next = waiter(other, Recipe.LOCK);
    CompletableFuture<Object> closed = closeInBackground();
    cluster.advance(ofMillis(100));
    assertThat(canceled.exceptionNow()).isInstanceOf(RejectedException.class);
    assertThat(waiter(closing, Recipe.WRITE_LOCK).exceptionNow())
        .isInstanceOf(RejectedException.class);
    first.close();
    assertThat(next).succeedsWithin(ofMillis(100));
    kept.close();
    assertThat(closed).succeedsWithin(ofSeconds(1));
  }

  @Test
  void leaderWithoutOnFollowerKeepsKeyUntilLeaseExpires() throws Exception {
    assertThat(closing.election("e").campaign().waitUntilLeader(ofSeconds(1))).isNotNull();
    CompletableFuture<Long> next = successor();
    assertThat(closeInBackground()).succeedsWithin(ofSeconds(1));
    assertExpires(next);
  }

  enum Exit {
    RESIGN,
    CLOSE_ELECTION,
    CLOSE_MEMBER
  }

  @ParameterizedTest
  @EnumSource
  void nextLeaderWaitsForOnFollower(Exit exit) throws Exception {
    LeaderElection election = closing.election("e").campaign();
    var stopped = other.async(() -> other.latch("stopped", 1).await(ofSeconds(60)));
    election.onFollower(token -> stopped.join());
    assertThat(election.waitUntilLeader(ofSeconds(1))).isNotNull();
    CompletableFuture<Long> next = successor();
    Runnable leave =
        switch (exit) {
          case RESIGN -> election::resign;
          case CLOSE_ELECTION -> election::close;
          case CLOSE_MEMBER -> closing::close;
        };
    CompletableFuture<Object> left = other.async(Executors.callable(leave));
    cluster.advance(WITHIN_LEASE);
    assertThat(next).isNotDone();
    other.latch("stopped", 1).countDown();
    assertThat(next).succeedsWithin(ofMillis(200));
    assertThat(left).succeedsWithin(ofSeconds(1));
  }

  private CompletableFuture<Long> successor() {
    LeaderElection candidate = other.election("e").campaign();
    cluster.advance(ofMillis(100));
    return other.async(
        () -> Objects.requireNonNull(candidate.waitUntilLeader(ofSeconds(60))).token());
  }

  private void assertExpires(CompletableFuture<?> next) {
    cluster.advance(WITHIN_LEASE);
    assertThat(next).isNotDone();
    assertThat(next).succeedsWithin(ofSeconds(7));
  }
}
