package dev.balsa.server.simulated;

import static dev.balsa.server.simulated.SimulatedServers.MILLI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.simulated.ClientCall.Request;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.machine.SimMachine;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows etcd's runbook for NOSPACE as a script does, without a pause between its steps. */
@FaultsTest
@Execution(CONCURRENT)
class FullDiskSeedsTest {
  /**
   * The reserve is the rest of a segment, which must have a sector for each step of the runbook.
   */
  private static final int SEGMENT_BYTES = 64 << 10;

  private static final SnapshotLimits WITHOUT_FREE_MIN =
      new SnapshotLimits(32_000, 0, 1024, 2, 150, 900);

  /** As by default, space is low below the size of 32 segments. */
  private static final SnapshotLimits WITH_FREE_MIN =
      WITHOUT_FREE_MIN.withSpace(
          SnapshotLimits.DEFAULT.space().withFreeBytesMin(32L * SEGMENT_BYTES));

  private static final Request DEFRAGMENT = new Request("Maintenance/Defragment", "");
  private static final String DONE_OR_NO_SPACE = "|.*no space for a snapshot.*";

  /**
   * Writes may resume this late if a member had fallen behind, or waits to repeat a cleaning that
   * had no space (docs/reference/known-faults.md).
   */
  private static final int LATE_MILLIS_MAX = 30_000;

  /** The deletion pauses the applier of member 1, whose spill fits only after the compaction. */
  private static final long PAUSING_SEED = 4596196340050L;

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 6, 300));
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        228329300066L, // A follower has fallen behind.
        8233772240080L, // The snapshot fills the leader's disk.
        8233772240214L // A repeated cleaning ends just before the call would give up.
      })
  void earlierFailuresDoNotRecur(long seed) {
    followRunbook(seed, WITHOUT_FREE_MIN);
  }

  @ParameterizedTest
  @ValueSource(longs = PAUSING_SEED)
  @MethodSource("seeds")
  void everyMemberAcceptsWritesAfterTheRunbook(long seed) {
    followRunbook(seed, WITH_FREE_MIN);
  }

  private static void followRunbook(long seed, SnapshotLimits limits) {
    Random random = new Random(new SeededRandom(seed).next());
    try (SimulatedServers cluster = fullCluster(seed, drawMembers(random), limits, random)) {
      List<Long> members = new ArrayList<>(cluster.runningMembers());
      Collections.shuffle(members, random);
      long leader = Objects.requireNonNull(cluster.world.leader()).machine().id();
      List<Long> behind =
          members.stream()
              .filter(member ->
                  node(cluster, member).appliedIndex() < node(cluster, leader).appliedIndex())
              .toList();
      succeeds(cluster, leader, new Request("KV/DeleteRange", "key:'a' range_end:'z'"));
      succeeds(cluster, leader, new Request("KV/Compact", "revision:" + cluster.revision()));
      long compactionIndex = node(cluster, leader).appliedIndex();
      boolean isLate = !behind.isEmpty();
      for (long member : members) {
        assertThat(call(cluster, member, DEFRAGMENT))
            .matches(behind.contains(member) ? DONE_OR_NO_SPACE : "");
        RaftNode node = node(cluster, member);
        if (limits.equals(WITH_FREE_MIN) && !behind.contains(member)) {
          // A disk that is only almost full would otherwise fill up with the next writes.
          assertThat(node.status().core().snapshotIndex())
              .as("the snapshot of member %d", member)
              .isGreaterThanOrEqualTo(compactionIndex);
        }
        if (node.status().diskFull() && !behind.contains(member)) {
          assertThat(node.stateFileStats().sizeBytes())
              .as("the tables that keep the disk of member %d full", member)
              .isGreaterThan(SEGMENT_BYTES / 2);
          isLate = true;
        }
      }
      if (isLate) {
        cluster.world.runUntil(cluster.world.nowNanos() + LATE_MILLIS_MAX * MILLI);
      }
      succeeds(cluster, leader, new Request("Maintenance/Alarm", "action:GET"));
      for (long member : members.reversed()) {
        succeeds(cluster, member, new Request("KV/Put", "key:'a'"));
      }
    }
  }

  /** Follows the advice in docs/reference/known-faults.md. */
  @Test
  void followerThatPausesBeforeAnotherDeletionRecoversFromALaterSnapshot() {
    Random random = new Random(new SeededRandom(PAUSING_SEED).next());
    try (SimulatedServers cluster =
        fullCluster(PAUSING_SEED, drawMembers(random), WITH_FREE_MIN, random)) {
      long leader = Objects.requireNonNull(cluster.world.leader()).machine().id();
      succeeds(cluster, leader, new Request("KV/DeleteRange", "key:'k1' range_end:'z'"));
      succeeds(cluster, leader, new Request("KV/DeleteRange", "key:'k0'"));
      succeeds(cluster, leader, new Request("KV/Compact", "revision:" + cluster.revision()));
      cluster.runningMembers().forEach(member -> call(cluster, member, DEFRAGMENT));
      assertThat(node(cluster, 1).status().paused()).isTrue();

      succeeds(cluster, leader, new Request("KV/Put", "key:'a'"));
      cluster.runningMembers().forEach(member -> call(cluster, member, DEFRAGMENT));
      cluster.world.runUntil(cluster.world.nowNanos() + LATE_MILLIS_MAX * MILLI);

      succeeds(cluster, 1, new Request("KV/Put", "key:'a'"));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void defragmentationEndsIfItCannotFreeSpace(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    try (SimulatedServers cluster =
        fullCluster(seed, drawMembers(random), WITHOUT_FREE_MIN, random)) {
      for (long member : cluster.runningMembers()) {
        assertThat(call(cluster, member, DEFRAGMENT)).matches(DONE_OR_NO_SPACE);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        1040, // The snapshot needs the reserve file.
        1114 // Its transfer stalls, and the log lacks its next segment.
      })
  @MethodSource("seeds")
  void followerThatMissedTheRunbookRecoversFromTheSmallerSnapshot(long seed) {
    Random random = new Random(new SeededRandom(seed).next());
    try (SimulatedServers cluster = fullCluster(seed, 3, WITHOUT_FREE_MIN, random)) {
      long leader = Objects.requireNonNull(cluster.world.leader()).machine().id();
      // The other two must be able to commit.
      long absent =
          cluster.runningMembers().stream()
              .filter(member -> member != leader)
              .min(Comparator.comparingLong(member -> node(cluster, member).appliedIndex()))
              .orElseThrow();
      SimMachine follower = cluster.world.machine(absent);
      follower.hold(true);
      follower.kill();
      succeeds(cluster, leader, new Request("KV/DeleteRange", "key:'k1' range_end:'k9'"));
      succeeds(cluster, leader, new Request("KV/DeleteRange", "key:'k90' range_end:'z'"));
      succeeds(cluster, leader, new Request("KV/Compact", "revision:" + cluster.revision()));
      cluster.runningMembers().forEach(member -> succeeds(cluster, member, DEFRAGMENT));
      cluster.world.runUntil(cluster.world.nowNanos() + LATE_MILLIS_MAX * MILLI);

      follower.disk().fill(random.nextInt(SEGMENT_BYTES / 8));
      follower.hold(false);
      follower.start();
      interruptTransferIntoReserve(cluster, leader, follower);
      cluster.world.runUntil(cluster.world.nowNanos() + LATE_MILLIS_MAX * MILLI);

      assertThat(node(cluster, absent).appliedIndex())
          .as("%s with %s", describe(cluster), follower.disk().files().keySet())
          .isEqualTo(node(cluster, leader).appliedIndex());
      succeeds(cluster, absent, DEFRAGMENT);
      cluster.world.runUntil(cluster.world.nowNanos() + LATE_MILLIS_MAX * MILLI);
      assertThat(node(cluster, absent).stateFileStats().sizeBytes()).isLessThan(SEGMENT_BYTES / 2);
    }
  }

  /** Checks that a stalled transfer, if it has taken the reserve file's space, gives that back. */
  private static void interruptTransferIntoReserve(
      SimulatedServers cluster, long leader, SimMachine follower) {
    BooleanSupplier occupiesReserve =
        () ->
            follower.disk().files().containsKey("incoming.files")
                && !follower.disk().files().containsKey("reserve");
    for (int millis = 0; millis < 3_000 && !occupiesReserve.getAsBoolean(); millis++) {
      cluster.world.runUntil(cluster.world.nowNanos() + MILLI);
    }
    if (occupiesReserve.getAsBoolean()) {
      cluster.world.network().block(leader, follower.id(), true);
      cluster.world.runUntil(cluster.world.nowNanos() + LATE_MILLIS_MAX * MILLI);
      assertThat(occupiesReserve.getAsBoolean())
          .as("a stalled transfer keeps the reserve")
          .isFalse();
      cluster.world.network().healAll();
    }
  }

  private static int drawMembers(Random random) {
    return random.nextInt(4) == 0 ? 1 : 3;
  }

  private static SimulatedServers fullCluster(
      long seed, int members, SnapshotLimits limits, Random random) {
    int electionMillis = random.nextInt(150, 3_000);
    SimulatedServers cluster =
        new SimulatedServers(
            CalmPlan.of(seed, members, CalmPlan.CALM, SEGMENT_BYTES, limits, LeadershipPlan.PLAIN),
            timing -> timing.withTimes(electionMillis, electionMillis / 10),
            node -> node.withTimeouts(5_000 + 2 * electionMillis, 20_000),
            Map.of());
    cluster.runsTimers = true;
    int spareBytes = random.nextInt(4 * SEGMENT_BYTES, 8 * SEGMENT_BYTES);
    cluster.world.machines().forEach(machine -> machine.disk().fill(spareBytes));
    // A disk may be full only until the next snapshot.
    for (int key = 0, rejections = 0; rejections < 3 * members; key++) {
      Request put = new Request("KV/Put", "key:'k%d' value:'%s'".formatted(key, "v".repeat(1900)));
      rejections = call(cluster, 1 + key % members, put).contains("error") ? rejections + 1 : 0;
      if (rejections > 0) {
        cluster.world.runUntil(
            cluster.world.nowNanos() + random.nextInt(electionMillis, 3 * electionMillis) * MILLI);
      }
    }
    return cluster;
  }

  private static void succeeds(SimulatedServers cluster, long member, Request request) {
    assertThat(call(cluster, member, request))
        .as(() -> "%s at member %d of %s".formatted(request.method(), member, describe(cluster)))
        .doesNotContain("error");
  }

  private static List<String> describe(SimulatedServers cluster) {
    return cluster.runningMembers().stream()
        .map(member -> node(cluster, member).status())
        .map(status ->
            status.core().role()
                + " at "
                + status.appliedIndex()
                + (status.diskFull() ? ", full" : ""))
        .toList();
  }

  private static RaftNode node(SimulatedServers cluster, long member) {
    return Objects.requireNonNull(cluster.world.machine(member).process()).node();
  }

  private static String call(SimulatedServers cluster, long member, Request request) {
    ClientCall call = cluster.start(member, request);
    cluster.await(call, () -> !call.open);
    return String.join(" ", call.call.responses());
  }
}
