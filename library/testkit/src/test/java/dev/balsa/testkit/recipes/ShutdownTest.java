package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.BalsaMember;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.threads.Callback;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing a member or an election never releases anything that is still in use. */
@BalsaTest
@FaultsTest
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

  /** The loggers of callbacks, asynchronous calls and elections. */
  private static final List<Logger> LOGGERS =
      List.of(
          Logger.getLogger(Callback.class.getPackageName()),
          Logger.getLogger(LeaderElection.class.getPackageName()));

  private final List<String> warnings = new CopyOnWriteArrayList<>();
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
    AsyncLogger.flush(Await.LONG_MILLIS); // the lines of earlier tests
    Filter recorder =
        line ->
            line.getLevel() != Level.WARNING
                || warnings.add(line.getMessage() + ": " + line.getThrown());
    LOGGERS.forEach(logger -> logger.setFilter(recorder));
  }

  private List<String> warnings() {
    AsyncLogger.flush(Await.LONG_MILLIS);
    return warnings;
  }

  @AfterEach
  void stopRecording() {
    LOGGERS.forEach(logger -> logger.setFilter(null));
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
    assertThat(next).succeedsWithin(recipe == Recipe.DELIVERY ? ofSeconds(3) : ofMillis(100));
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

  @Test
  void stuckElectionsShareOneWaitAndKeepTheirLeaderships() throws Exception {
    var stopped = other.async(() -> other.latch("stopped", 1).await(ofSeconds(600)));
    List<String> names = IntStream.range(0, 20).mapToObj(i -> "e" + i).toList();
    for (String name : names) {
      LeaderElection election = closing.election(name);
      election.onLeader(hold -> stopped.join());
      election.campaign().waitUntilLeader();
    }
    cluster.advance(ofMillis(100));

    assertThat(closeInBackground()).as("a lease TTL").succeedsWithin(ofSeconds(11));

    assertThat(names).allMatch(name -> other.election(name).leader().isPresent());
    other.latch("stopped", 1).countDown();
  }

  /** A call of the application that waits until closing interrupts or rejects it. */
  enum Wait {
    LOCK,
    UNINTERRUPTIBLE_LOCK,
    LEADERSHIP,
    WRITES,
    WRAPPED_SLEEP;

    void run(BalsaMember member) {
      try {
        switch (this) {
          case LOCK -> member.lock("l").acquire();
          case UNINTERRUPTIBLE_LOCK -> member.lock("l").lock();
          case LEADERSHIP -> member.election("taken").campaign().waitUntilLeader();
          case WRITES -> {
            while (true) {
              member.counter("c").addAndGet(1);
            }
          }
          case WRAPPED_SLEEP -> member.sleep(ofSeconds(60));
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void callThatClosingEndsLogsNoWarning(Wait wait) throws Exception {
    Recipe.LOCK.acquire(other);
    other.election("taken").campaign().waitUntilLeader();
    var _ = closing.runAsync(() -> wait.run(closing));
    LeaderElection election = closing.election("e");
    election.onLeader(hold -> wait.run(closing));
    election.onFollower(token -> Wait.LOCK.run(closing));
    election.campaign();
    if (wait != Wait.WRAPPED_SLEEP) { // Closing does not interrupt listeners.
      closing.map("m", String.class).listen(change -> wait.run(closing));
      other.map("m", String.class).put("k", "v");
    }
    cluster.advance(ofMillis(100));

    closeSlowly(closing, other);

    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void soDoesOneInOnRaftLeader(Wait wait) throws Exception {
    Recipe.LOCK.acquire(closing);
    closing.election("taken").campaign().waitUntilLeader();
    other.onRaftLeader(term -> wait.run(other));
    cluster.advance(ofMillis(100));

    closeSlowly(other, closing);

    assertThat(warnings()).isEmpty();
  }

  /** Outlasts the delay of a warning, which would otherwise end with the simulated process. */
  private void closeSlowly(BalsaMember member, BalsaMember caller) throws InterruptedException {
    Hold kept = Recipe.SEMAPHORE.acquire(member);
    CompletableFuture<?> closed = caller.runAsync(member::close);
    cluster.advance(ofSeconds(3));
    kept.close();
    closed.join();
  }

  @Test
  void writeThatFailsAfterResignIsLogged() throws Exception {
    LeaderElection election = closing.election("e");
    Subscription writing = election.onLeader(hold -> Wait.WRITES.run(closing));
    election.campaign().waitUntilLeader();
    cluster.advance(ofMillis(100));

    election.resign();
    cluster.advance(ofMillis(100));

    assertThat(warnings()).singleElement().asString().contains("onLeader failed");
    election.close();
    writing.close();
  }

  @Test
  void memberHasTerminatedWhenCloseReturns() {
    closing.close();

    assertThat(closing.terminated().isDone()).isTrue();
  }

  @Test
  void otherFailuresAreStillLogged() throws Exception {
    var _ =
        closing.runAsync(() -> {
          try {
            closing.sleep(ofSeconds(60));
          } catch (InterruptedException closingHasBegun) {
            throw new IllegalStateException("cleanup failed");
          }
        });
    cluster.advance(ofMillis(100));
    closeSlowly(closing, other);
    var _ = other.runAsync(() -> closing.counter("c").addAndGet(1));
    cluster.advance(ofSeconds(3));

    assertThat(warnings())
        .satisfiesExactly(
            first -> assertThat(first).contains("cleanup failed"),
            second -> assertThat(second).contains("RejectedException"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaderThatIgnoresResignIsLoggedOnce(boolean ignores) throws Exception {
    var stopped = other.async(() -> other.latch("stopped", 1).await(ofSeconds(ignores ? 60 : 2)));
    LeaderElection election = closing.election("e");
    election.onLeader(hold -> stopped.join());
    election.campaign().waitUntilLeader();
    cluster.advance(ofMillis(100));

    election.resign();
    election.resign();
    cluster.advance(ofSeconds(30));

    assertThat(warnings()).hasSize(ignores ? 1 : 0).allMatch(each -> each.contains("resigned"));
    other.latch("stopped", 1).countDown();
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
