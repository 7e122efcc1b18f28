package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks that throw, or that ignore their interrupt. */
class PartitionFailuresTest {
  private static final Logger LOGGER = Logger.getLogger(PartitionGroup.class.getPackageName());

  private final TestCluster cluster = new TestCluster(1, 1);
  private final Balsa balsa = cluster.member(1);
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  /** The times at which tasks have thrown. */
  private final List<Duration> failures = new ArrayList<>();

  @BeforeEach
  void recordWarnings() {
    AsyncLogger.flush(Await.LONG_MILLIS); // the lines of earlier tests
    LOGGER.setFilter(line -> line.getLevel() != Level.WARNING || !warnings.add(line.getMessage()));
  }

  @AfterEach
  void close() {
    cluster.close();
    AsyncLogger.flush(Await.LONG_MILLIS);
    LOGGER.setFilter(null);
  }

  private List<String> warnings() {
    AsyncLogger.flush(Await.LONG_MILLIS);
    return warnings;
  }

  private PartitionMembership join(String value, int size, PartitionTask task) {
    PartitionMembership membership = balsa.partitions("g", size).join(value, task);
    cluster.advance(ofMillis(100));
    return membership;
  }

  private Map<Integer, String> owners(int size) {
    return balsa.partitions("g", size).owners();
  }

  private void work(int partition, Hold hold) throws InterruptedException {
    balsa.sleep(Duration.ofDays(1));
  }

  private void fail(int partition, Hold hold) {
    failures.add(cluster.elapsed());
    throw new IllegalStateException("planted");
  }

  private void failIf(boolean fails, int partition, Hold hold) throws InterruptedException {
    if (fails) {
      fail(partition, hold);
    }
    work(partition, hold);
  }

  private List<Long> secondsBetweenFailures() {
    List<Long> gaps = new ArrayList<>();
    for (int i = 1; i < failures.size(); i++) {
      gaps.add(failures.get(i).minus(failures.get(i - 1)).plusMillis(500).toSeconds());
    }
    return gaps;
  }

  @Test
  void aFailingTaskIsRetriedAfterAGrowingPauseWhileAnotherWorks() {
    PartitionMembership membership =
        join("a", 2, (partition, hold) -> failIf(partition == 0 && failures.size() < 8, 0, hold));
    Map<Integer, Hold> holds = Map.copyOf(membership.owned());
    cluster.advance(ofMinutes(4));

    assertThat(secondsBetweenFailures()).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L);
    assertThat(warnings())
        .hasSize(8)
        .startsWith("the task for /partitions/g/2/owner/0 failed; retrying in 1 s");
    assertThat(membership.owned()).isEqualTo(holds);
    assertThat(membership.failing()).containsExactly(0);
    cluster.advance(ofSeconds(5));
    assertThat(membership.failing()).isEmpty();
  }

  @Test
  void aTaskThatFailsRarelyAlwaysGetsTheShortestPause() {
    join(
        "a",
        1,
        (partition, hold) -> {
          balsa.sleep(ofSeconds(61));
          fail(partition, hold);
        });
    cluster.advance(ofSeconds(200));

    assertThat(secondsBetweenFailures()).containsExactly(62L, 62L);
    assertThat(owners(1)).containsValue("a");
  }

  @Test
  void aTaskThatReturnsIsNoLongerFailing() {
    PartitionMembership membership =
        join(
            "a",
            1,
            (partition, hold) -> {
              if (failures.isEmpty()) {
                fail(partition, hold);
              }
            });
    assertThat(membership.failing()).containsExactly(0);
    cluster.advance(ofSeconds(2));
    assertThat(membership.failing()).isEmpty();
  }

  @Test
  void anInstanceWhoseTasksAllFailLeavesForAGrowingPauseUntilTheyWork() {
    PartitionMembership healthy = join("healthy", 2, this::work);
    PartitionMembership sick =
        join("sick", 2, (partition, hold) -> failIf(failures.size() < 8, partition, hold));
    cluster.advance(ofSeconds(4));
    assertThat(healthy.owned()).hasSize(2);
    assertThat(sick.owned()).isEmpty();
    assertThat(sick.failing()).containsExactly(1);
    assertThat(sick.terminated()).isNotDone();
    assertThat(warnings()).endsWith("all tasks fail; leaving the group /partitions/g for 4 s");

    cluster.advance(ofSeconds(185));

    assertThat(secondsBetweenFailures()).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L);
    assertThat(owners(2)).isEqualTo(Map.of(0, "healthy", 1, "sick"));
    assertThat(sick.failing()).isEmpty();
  }

  @Test
  @FaultsTest
  void theAbsencesGrowAlsoIfTheTasksFailAtDifferentTimes() {
    join(
        "sick",
        2,
        (partition, hold) -> {
          balsa.sleep(ofSeconds(partition == 0 ? 19 : 30));
          fail(partition, hold);
        });
    cluster.advance(ofSeconds(240));

    assertThat(warnings())
        .filteredOn(line -> line.contains("leaving"))
        .map(line -> line.substring(line.indexOf(" for ")))
        .startsWith(" for 4 s", " for 8 s", " for 16 s");
  }

  @Test
  void anInstanceThatHasRecoveredGetsThreeAttemptsAgain() {
    join(
        "a",
        1,
        (partition, hold) -> {
          balsa.sleep(ofSeconds(failures.size() == 3 ? 61 : 0));
          fail(partition, hold);
        });
    cluster.advance(ofSeconds(76));

    assertThat(secondsBetweenFailures()).containsExactly(1L, 2L, 4L + 61, 1L, 2L, 4L);
  }

  @Test
  void anInstanceStaysIfOneTaskHasRecoveredBeforeTheOtherFails() {
    Duration start = cluster.elapsed();
    join(
        "a",
        2,
        (partition, hold) -> {
          if (partition == 1 && cluster.elapsed().minus(start).toSeconds() < 10) {
            balsa.sleep(ofSeconds(10));
          }
          failIf(partition == 1 || failures.size() < 3, partition, hold);
        });
    cluster.advance(ofSeconds(30));

    assertThat(warnings()).hasSize(3 + 5).noneMatch(line -> line.contains("leaving"));
  }

  /** The former owner gives up the failing partition first, because it has no work to stop. */
  @Test
  void anInstanceStaysIfAFailingPartitionArrivesBeforeAWorkingOne() {
    PartitionTask task =
        (partition, hold) -> {
          try {
            failIf(partition == 3, partition, hold);
          } catch (InterruptedException mustStop) {
            balsa.sleep(ofSeconds(10));
          }
        };
    join("old", 4, task);
    PartitionMembership joined = join("new", 4, task);
    cluster.advance(ofSeconds(30));

    assertThat(joined.owned()).containsOnlyKeys(2, 3);
    assertThat(warnings()).noneMatch(line -> line.contains("leaving"));
  }

  @Test
  void aTaskThatClosesItsHoldAndThrowsStillPausesAndLeaves() {
    join(
        "a",
        1,
        (partition, hold) -> {
          try (hold) {
            fail(partition, hold);
          }
        });
    cluster.advance(ofSeconds(5));

    assertThat(secondsBetweenFailures()).containsExactly(1L, 2L);
    assertThat(owners(1)).isEmpty();
  }

  @Test
  void anInterruptThatATaskLeavesDoesNotReachItsRetry() {
    join(
        "a",
        1,
        (partition, hold) -> {
          if (failures.isEmpty()) {
            Thread.currentThread().interrupt();
          }
          failIf(failures.isEmpty(), partition, hold);
        });
    cluster.advance(ofSeconds(5));

    assertThat(warnings()).hasSize(1);
  }

  @Test
  void anExceptionAfterTheInterruptIsNoFailure() {
    PartitionMembership first =
        join(
            "first",
            2,
            (partition, hold) -> {
              try {
                work(partition, hold);
              } catch (InterruptedException mustStop) {
                throw new IllegalStateException("planted");
              }
            });
    join("second", 2, this::work);
    cluster.advance(ofSeconds(6));

    assertThat(owners(2)).isEqualTo(Map.of(0, "first", 1, "second"));
    assertThat(first.failing()).isEmpty();
    assertThat(warnings()).isEmpty();
  }

  /** The task wakes before the thread that renews the lease, so it is the first to see the loss. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anExceptionAfterTheLeaseHasExpiredIsNoFailure(boolean asksItsHold) {
    Balsa client = cluster.client();
    PartitionTask task =
        (partition, hold) -> {
          client.sleep(ofSeconds(failures.isEmpty() ? 1 : 60));
          if (!asksItsHold || !hold.isHeld()) {
            fail(partition, hold);
          }
        };
    PartitionMembership membership = client.partitions("g", 1).join(task);
    cluster.advance(ofMillis(500));
    cluster.pause(client);
    cluster.advance(ofSeconds(12));
    cluster.resume(client);
    cluster.advance(ofSeconds(1));

    assertThat(failures).hasSize(1);
    assertThat(membership.failing()).isEmpty();
  }

  @Test
  void aTaskThatReturnsOnlyBecauseItsInstanceLeavesIsStillFailing() {
    PartitionMembership membership =
        join(
            "a",
            2,
            (partition, hold) -> {
              try {
                balsa.sleep(ofSeconds(partition == 0 ? 4 : 6));
                fail(partition, hold);
              } catch (InterruptedException mustStop) {
                // It returns normally.
              }
            });
    cluster.advance(ofSeconds(22));

    assertThat(owners(2)).isEmpty();
    assertThat(membership.failing()).containsOnly(0, 1);
  }

  @Test
  void closingEndsAPauseAndAnAbsence() {
    PartitionMembership pausing = join("pausing", 1, this::fail);
    pausing.close();
    assertThat(pausing.terminated()).isCompleted();

    PartitionMembership absent = join("absent", 1, this::fail);
    cluster.advance(ofSeconds(4));
    assertThat(owners(1)).isEmpty();
    absent.close();
    assertThat(absent.terminated()).isCompleted();

    failures.clear();
    cluster.advance(ofSeconds(10));
    assertThat(failures).isEmpty();
    assertThat(owners(1)).isEmpty();
  }

  @Test
  void aTaskThatIgnoresItsInterruptKeepsOnlyItsOwnPartitionAndIsLogged() {
    CompletableFuture<Void> stubborn = balsa.runAsync(() -> balsa.sleep(ofSeconds(30)));
    PartitionMembership first =
        join(
            "first",
            3,
            (partition, hold) -> {
              if (partition == 1) {
                stubborn.join();
              }
              work(partition, hold);
            });
    join("second", 3, this::work);

    first.close();
    cluster.advance(ofSeconds(20));

    assertThat(owners(3)).isEqualTo(Map.of(0, "second", 1, "first", 2, "second"));
    assertThat(first.owned().get(1).isHeld()).isTrue();
    assertThat(first.terminated()).isNotDone();
    assertThat(warnings()).singleElement().asString().contains("/owner/1 has not stopped");
    cluster.advance(ofSeconds(10));
    assertThat(owners(3).values()).containsExactly("second", "second", "second");
    assertThat(first.terminated()).isCompleted();
  }

  @Test
  void aTaskThatIgnoresTheLossOfItsHoldDoesNotKeepASickInstanceInTheGroup() {
    CompletableFuture<Void> stubborn = balsa.runAsync(() -> balsa.sleep(ofSeconds(30)));
    PartitionMembership sick =
        join(
            "sick",
            2,
            (partition, hold) -> {
              if (partition == 0) {
                stubborn.join();
              }
              fail(partition, hold);
            });

    sick.owned().get(0).close();
    cluster.advance(ofSeconds(4));

    assertThat(warnings()).anyMatch(line -> line.contains("leaving"));
    assertThat(owners(2)).isEmpty();
    sick.close();
    assertThat(sick.terminated()).as("it waits for the task").isNotDone();
    cluster.advance(ofSeconds(30));
    assertThat(sick.terminated()).isCompleted();
  }
}
