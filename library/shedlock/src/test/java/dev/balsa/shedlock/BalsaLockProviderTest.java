package dev.balsa.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 3)
class BalsaLockProviderTest {
  /** ShedLock measures the minimum hold time with this clock, which the test kit does not drive. */
  @BeforeAll
  static void stopTheClock() {
    ClockProvider.setClock(Clock.fixed(Instant.parse("2026-01-01T00:00:00Z"), ZoneOffset.UTC));
  }

  @AfterAll
  static void restoreTheClock() {
    ClockProvider.setClock(Clock.systemUTC());
  }

  @Test
  void aTaskIsSkippedWhileAnotherMemberRunsIt(TestCluster cluster) {
    List<String> ran = new ArrayList<>();

    execute(
        cluster,
        1,
        () -> {
          ran.add("first");
          // On another thread, because ShedLock lets a thread enter its own lock again.
          cluster
              .member(2)
              .async(() -> {
                execute(cluster, 2, () -> ran.add("meanwhile"));
                return true;
              })
              .join();
        });
    execute(cluster, 2, () -> ran.add("afterward"));

    assertThat(ran).containsExactly("first", "afterward");
  }

  @Test
  void ofMembersThatAskAtOnceOneGetsTheLock(TestCluster cluster) {
    var responses =
        Stream.of(1, 2, 3)
            .map(member -> cluster.member(member).async(() -> lock(cluster, member, 60, 0)))
            .toList();

    assertThat(responses.stream().flatMap(response -> response.join().stream())).hasSize(1);
  }

  @Test
  void theLockOfADeadMemberLastsForItsLongestTime(TestCluster cluster) {
    assertThat(lock(cluster, 1, 60, 0)).isPresent();
    cluster.kill(1);

    assertFreeBetween(cluster, 59, 66);
  }

  @Test
  void theShortestTimeHoldsAlsoIfTheMemberDies(TestCluster cluster) {
    lock(cluster, 1, 600, 60).orElseThrow().unlock();
    cluster.kill(1);

    assertFreeBetween(cluster, 30, 66);
  }

  @Test
  void anExtendedLockLastsLonger(TestCluster cluster) {
    assertThat(lock(cluster, 1, 5, 0).orElseThrow().extend(Duration.ofSeconds(30), Duration.ZERO))
        .isPresent();

    assertFreeBetween(cluster, 29, 33);
  }

  @Test
  void aLateHolderNeitherExtendsNorEndsTheNextLock(TestCluster cluster) {
    SimpleLock first = lock(cluster, 1, 1, 0).orElseThrow();
    cluster.advance(Duration.ofSeconds(4));
    SimpleLock second = lock(cluster, 1, 1, 0).orElseThrow();
    cluster.advance(Duration.ofSeconds(4));
    assertThat(lock(cluster, 1, 60, 0)).isPresent();

    first.unlock();

    assertThat(second.extend(Duration.ofSeconds(30), Duration.ZERO)).isEmpty();
    assertThat(lock(cluster, 2, 60, 0)).isEmpty();
  }

  private static void assertFreeBetween(TestCluster cluster, int heldSeconds, int freeSeconds) {
    cluster.advance(Duration.ofSeconds(heldSeconds));
    assertThat(lock(cluster, 2, 60, 0)).isEmpty();
    cluster.advance(Duration.ofSeconds(freeSeconds - heldSeconds));
    assertThat(lock(cluster, 2, 60, 0)).isPresent();
  }

  private static void execute(TestCluster cluster, int member, Runnable task) {
    new DefaultLockingTaskExecutor(new BalsaLockProvider(cluster.member(member)))
        .executeWithLock(task, report(60, 0));
  }

  private static Optional<SimpleLock> lock(
      TestCluster cluster, int member, int atMostSeconds, int atLeastSeconds) {
    return new BalsaLockProvider(cluster.member(member))
        .lock(report(atMostSeconds, atLeastSeconds));
  }

  private static LockConfiguration report(int atMostSeconds, int atLeastSeconds) {
    return new LockConfiguration(
        ClockProvider.now(),
        "nightly report",
        Duration.ofSeconds(atMostSeconds),
        Duration.ofSeconds(atLeastSeconds));
  }
}
