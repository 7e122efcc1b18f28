package dev.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.RoleName;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.driver.Availability;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members of a simulated cluster test themselves while one or all of them are sick. */
@CampaignPart("models")
@ParameterizedClass(name = "under load: {0}")
@ValueSource(booleans = {false, true})
class AvailabilityTest {
  private enum Sickness {
    ISOLATED,
    CANNOT_SEND,
    CANNOT_RECEIVE,
    DELAYED_MESSAGES,
    HUNG_DISK,
    HUNG_APPLIER
  }

  /** The longest time that a member stays away after it has recovered, in election timeouts. */
  private static final int RETURN_TIMEOUTS_MAX = 80;

  /** The checks for which a split vote can last, unless a recent sync has stalled. */
  private static final int SPLIT_CHECKS_MAX = 2 * Availability.CHECKS_PER_ELECTION_TIMEOUT;

  /** The half timeouts for which each member's reads have not succeeded. */
  private final Map<Long, Integer> failingChecks = new HashMap<>();

  /** Whether writes keep arriving, so that each check finds uncommitted entries. */
  private final boolean isUnderLoad;

  AvailabilityTest(boolean isUnderLoad) {
    this.isUnderLoad = isUnderLoad;
  }

  static LongStream seeds() {
    return Seeds.take(Effort.choose(2, 12, 2000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void memberWhoseReadsFailIsUnavailableAndReturns(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    Scenario cluster = start(seed, random.nextBoolean() ? 3 : 5);
    List<Sickness> sicknesses = new ArrayList<>(List.of(Sickness.values()));
    Collections.shuffle(sicknesses, random);
    for (Sickness sickness : sicknesses) {
      long leader = cluster.leader();
      long sick = random.nextBoolean() ? leader : cluster.others(leader).getFirst();
      int timeouts = 10 + random.nextInt(4);
      inflict(cluster, sick, sickness, timeouts);
      // Until a sick leader has been replaced, no other member could serve either.
      int failingChecksMax = 2 * (sick == leader ? 9 : 3);
      int splitChecks = 0;
      for (int check = 0; check < 2 * timeouts - 1; check++) {
        step(cluster, cluster.others(sick).getFirst());
        splitChecks += isVoteSplit(cluster) ? 1 : 0;
        if (splitChecks > SPLIT_CHECKS_MAX) {
          // Without a leader, no member is sent away, so only the election is left to check.
          cluster.await("the end of the split vote", () -> !isVoteSplit(cluster));
          return;
        }
        if (failingChecks.getOrDefault(sick, 0) >= failingChecksMax) {
          assertThat(unavailable(cluster)).as("%s on member %d", sickness, sick).contains(sick);
        }
        assertThat(unavailable(cluster)).hasSizeLessThanOrEqualTo(cluster.others().size() / 2);
      }
      assertThat(unavailable(cluster)).as("%s on member %d", sickness, sick).containsExactly(sick);
      cluster.join();
      assertThat(timeoutsUntilAllReturn(cluster)).isLessThan(RETURN_TIMEOUTS_MAX + 5);
    }
  }

  private static boolean isVoteSplit(Scenario cluster) {
    return cluster.others().stream()
            .filter(member -> cluster.process(member).raft().role() == RoleName.CANDIDATE)
            .count()
        > 1;
  }

  @Test
  @FaultsTest
  void eachReturnComesLaterThanTheLastUntilTheMemberIsCured() {
    Scenario cluster = start(Seeds.FIRST, 3);
    long sick = cluster.others(cluster.leader()).getFirst();
    List<Integer> delays = new ArrayList<>();
    for (int healthyTimeouts : List.of(0, 0, 0, 0, 4 * RETURN_TIMEOUTS_MAX)) {
      run(cluster, healthyTimeouts);
      cluster.pauseApplier(sick, 4);
      run(cluster, 4);
      delays.add(timeoutsUntilAllReturn(cluster));
    }
    assertThat(delays.subList(0, 4)).isSorted().doesNotHaveDuplicates();
    assertThat(delays.getLast()).isEqualTo(delays.getFirst()).isBetween(4, 6);
  }

  @Test
  @FaultsTest
  void memberWhoseWritesAreLostIsUnavailableAlthoughItsReadsSucceed() {
    Scenario cluster = start(Seeds.FIRST, 3);
    long sick = cluster.others(cluster.leader()).getFirst();
    cluster.cutOneWay(sick, cluster.leader());
    CompletableFuture<String> write = cluster.put(sick, "key", "lost");
    cluster.run(0.1);
    cluster.join();
    run(cluster, 3);
    assertThat(write).isNotDone();
    assertThat(failingChecks.get(sick)).isLessThanOrEqualTo(1);
    assertThat(unavailable(cluster)).containsExactly(sick);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void conditionOfTheWholeClusterSendsNobodyAway(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    Scenario cluster = start(seed, 3);
    long leader = cluster.leader();
    int condition = (int) (seed % 4);
    switch (condition) {
      case 0 ->
          cluster
              .others()
              .forEach(member -> cluster.pauseApplier(member, 3 + 5 * random.nextDouble()));
      case 1 -> cluster.others().forEach(member -> cluster.pauseApplier(member, 8));
      case 2 -> cluster.others().forEach(member -> cluster.hangDisk(member, 8));
      default -> cluster.kill(leader);
    }
    for (int check = 0; check < 30; check++) {
      step(cluster, cluster.others(leader).getFirst());
      // The last applier to resume, or the only member with clients, is slower than the others.
      assertThat(unavailable(cluster)).hasSizeLessThanOrEqualTo(condition % 2 == 0 ? 1 : 0);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void stallsOfAllDisksSendNobodyAwayWhicheverMemberHasTheClients(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    Scenario cluster = start(seed, random.nextBoolean() ? 3 : 5);
    for (long writer : List.of(cluster.leader(), cluster.others(cluster.leader()).getFirst())) {
      for (int stall = 0; stall < 6; stall++) {
        cluster.others().forEach(member -> cluster.hangDisk(member, 3));
        for (int check = 7 + random.nextInt(3); check > 0; check--) {
          step(cluster, writer);
          assertThat(unavailable(cluster)).as("clients at member %d", writer).isEmpty();
        }
      }
    }
  }

  @Test
  void leaderIsNotBlamedForItsSlowWrites() {
    Scenario cluster = start(Seeds.FIRST, 3);
    long leader = cluster.leader();
    cluster.others().forEach(member -> cluster.hangDisk(member, 4));
    for (int check = 0; check < 12; check++) {
      // The followers do not check themselves, so they report no symptom.
      availability(cluster, leader).check();
      var _ = cluster.put(leader, "key", "");
      cluster.run(0.5);
      assertThat(availability(cluster, leader).problem()).isNull();
    }
    assertThat(cluster.leads(leader)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void leaderThatLostItsMajorityLeavesTheElectionToOthersUnlessOnlyItCanWin(long seed) {
    Scenario cluster = start(seed, 3);
    for (int round = 0; round < 4; round++) {
      long old = cluster.leader();
      List<Long> others = cluster.others(old);
      boolean onlyItCanWin = round == 3;
      if (onlyItCanWin) {
        cluster.kill(others.getLast());
        cluster.cutOneWay(old, others.getFirst());
      }
      others.forEach(member -> cluster.cutOneWay(member, old));
      var _ = cluster.put(old, "key", "");
      cluster.awaitExactly("the leader steps down", () -> !cluster.leads(old));
      cluster.join();
      assertThat(cluster.leader() == old).isEqualTo(onlyItCanWin);
      run(cluster, 3);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void leaderDoesNotWaitForFollowersThatLackAMajority(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    Scenario cluster = start(seed, random.nextBoolean() ? 3 : 5);
    long old = cluster.leader();
    List<Long> others = cluster.others(old);
    others.subList(0, others.size() / 2).forEach(cluster::kill);
    run(cluster, 3);
    cluster.isolate(old);
    cluster.awaitExactly("the leader steps down", () -> !cluster.leads(old));

    cluster.run(2); // the longest election timeout

    assertThat(cluster.process(old).raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void stallsOfAllDisksCauseNoElectionIfTheLeadersEndsLast(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    Scenario cluster = start(seed, random.nextBoolean() ? 3 : 5);
    long leader = cluster.leader();
    long term = cluster.term(leader);
    for (int stall = 0; stall < 4; stall++) {
      double timeouts = random.nextDouble(2, 6);
      cluster.others(leader).forEach(member -> cluster.hangDisk(member, timeouts));
      cluster.hangDisk(leader, timeouts + random.nextDouble(0.1, 1.5));
      for (int check = 16 + random.nextInt(3); check > 0; check--) {
        step(cluster, leader);
      }
      assertThat(cluster.term(cluster.leader())).isEqualTo(term);
    }
  }

  @Test
  @FaultsTest
  void fullDiskIsFinalOnlyIfAMajorityIsFull() {
    Scenario cluster = start(Seeds.FIRST, 3).withoutOwnFaults();
    long first = cluster.leader();
    long client = cluster.others(first).getFirst();
    cluster.fillDisk(first);
    for (int write = 0; !availability(cluster, first).lacksSpaceAlone(); write++) {
      assertThat(write).isLessThan(10_000);
      CompletableFuture<String> put = cluster.put(client, "key", "x".repeat(1000));
      cluster.awaitCompletion(put);
      assertThat(put.handle((_, failure) -> failure).join())
          .matches(failure -> failure == null || !failure.toString().contains("disk"));
    }
    run(cluster, 4);
    assertThat(availability(cluster, first).problem()).contains("disk is full");
    assertThat(unavailable(cluster)).containsExactly(first);

    cluster.others(first).forEach(cluster::fillDisk);
    while (!cluster.process(client).node().coreStatus().diskFull()) {
      cluster.awaitCompletion(cluster.put(cluster.leader(), "key", "x".repeat(1000)));
    }
    run(cluster, 4);
    assertThat(cluster.others()).noneMatch(each -> availability(cluster, each).lacksSpaceAlone());
    assertThat(cluster.failure(cluster.put(cluster.leader(), "key", "")))
        .isInstanceOfSatisfying(
            NotDone.class, full -> assertThat(full.reason()).isEqualTo(NotDone.Reason.NO_SPACE));
  }

  @Test
  void fullDiskIsFinalIfTheOnlyOtherFollowerIsDown() {
    Scenario cluster = start(Seeds.FIRST, 3).withoutOwnFaults();
    long leader = cluster.leader();
    long full = cluster.others(leader).getFirst();
    cluster.fillDisk(full);
    while (!cluster.process(full).node().coreStatus().diskFull()) {
      cluster.write(leader, "key", "x".repeat(1000));
    }
    cluster.kill(cluster.others(leader).getLast());
    run(cluster, 4);

    for (int check = 0; check < 10; check++) {
      step(cluster, leader);
      assertThat(unavailable(cluster)).isEmpty();
    }
    assertThat(cluster.failure(cluster.put(leader, "key", "")))
        .isInstanceOfSatisfying(
            NotDone.class, error -> assertThat(error.reason()).isEqualTo(NotDone.Reason.NO_SPACE));
  }

  private static void inflict(Scenario cluster, long sick, Sickness sickness, int timeouts) {
    for (long other : cluster.others(sick)) {
      switch (sickness) {
        case ISOLATED -> cluster.cut(sick, other);
        case CANNOT_SEND -> cluster.cutOneWay(sick, other);
        case CANNOT_RECEIVE -> cluster.cutOneWay(other, sick);
        case DELAYED_MESSAGES -> cluster.holdUp(sick, other, timeouts);
        case HUNG_DISK -> cluster.hangDisk(sick, timeouts);
        case HUNG_APPLIER -> cluster.pauseApplier(sick, timeouts);
      }
    }
  }

  private Scenario start(long seed, int members) {
    Scenario cluster =
        Scenario.of(
            CalmPlan.of(
                seed,
                members,
                CalmPlan.CALM,
                64 << 10,
                SnapshotLimits.DEFAULT,
                LeadershipPlan.PLAIN));
    cluster.write(cluster.leader(), "key", "");
    run(cluster, 2);
    assertThat(unavailable(cluster)).isEmpty();
    return cluster;
  }

  private int timeoutsUntilAllReturn(Scenario cluster) {
    int timeouts = 0;
    while (!unavailable(cluster).isEmpty() && timeouts < 2 * RETURN_TIMEOUTS_MAX) {
      run(cluster, 1);
      timeouts++;
    }
    return timeouts;
  }

  private void run(Scenario cluster, int timeouts) {
    for (int check = 0; check < timeouts * Availability.CHECKS_PER_ELECTION_TIMEOUT; check++) {
      step(cluster, 0);
    }
  }

  /** Lets each member check itself, at different times, while a client writes to one of them. */
  private void step(Scenario cluster, long writer) {
    for (long member : cluster.others()) {
      if (cluster.isUp(member)) {
        if (isUnderLoad) {
          load(cluster, member);
        }
        availability(cluster, member).check();
        failingChecks.merge(member, 1, Integer::sum);
        var _ = cluster.get(member, "key").thenRun(() -> failingChecks.put(member, 0));
      }
      if (member == writer) {
        var _ = cluster.put(member, "key", "");
      }
      cluster.run(0.5 / cluster.others().size());
    }
  }

  /** Sends the leader a write, and stops while it is in a member's log but not yet committed. */
  private static void load(Scenario cluster, long member) {
    long lastIndex = cluster.lastIndex(member);
    cluster.others().stream()
        .filter(cluster::leads)
        .forEach(leader -> cluster.propose(leader, "load", 1));
    for (int i = 0; i < 20 && cluster.lastIndex(member) == lastIndex; i++) {
      cluster.run(0.0005);
    }
  }

  private static List<Long> unavailable(Scenario cluster) {
    return cluster.others().stream()
        .filter(member -> cluster.isUp(member) && availability(cluster, member).problem() != null)
        .toList();
  }

  private static Availability availability(Scenario cluster, long member) {
    return cluster.process(member).node().availability();
  }
}
