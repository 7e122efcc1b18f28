package dev.balsa.groups;

import static dev.balsa.node.Requests.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.RoleName;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.driver.SteppedCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuiescenceTest {
  private static final int QUIET_MILLIS = 4_000;
  private static final int SLEEP_MILLIS_MAX = 8_000;
  private static final HostLimits LIMITS =
      HostLimits.DEFAULT.withQuiescence(QUIET_MILLIS, SLEEP_MILLIS_MAX);
  private static final HostLimits DEEP = LIMITS.withQuiescence(QUIET_MILLIS, 3_600_000);

  @TempDir Path directory;
  private final AtomicInteger messages = new AtomicInteger();

  private SteppedCluster cluster(long seed, HostLimits limits) {
    SteppedCluster cluster =
        new SteppedCluster(
            directory.resolve("seed-" + seed),
            3,
            seed,
            (settings, raft, transport) -> Quiescence.of(raft, settings, limits, transport));
    cluster.network.lose(message -> {
      messages.incrementAndGet();
      return false;
    });
    return cluster;
  }

  /** Returns the number of messages sent during the given time. */
  private int sent(SteppedCluster cluster, int millis) {
    int before = messages.get();
    cluster.advance(millis);
    return messages.get() - before;
  }

  private void awaitQuiescence(SteppedCluster cluster) {
    cluster.until("the group is quiesced", () -> sent(cluster, 500) == 0);
  }

  private static void write(SteppedCluster cluster, long member, String command) {
    CompletableFuture<Bytes> response = cluster.member(member).propose(command);
    cluster.until(command + " completes", response::isDone);
    assertThat(response).isCompleted();
  }

  @Test
  void idleGroupSendsNothingAndKeepsLeader() {
    try (SteppedCluster cluster = cluster(1, DEEP)) {
      long leader = cluster.leader().id();
      long term = cluster.leader().node().status().term();
      write(cluster, leader, "one");
      assertThat(sent(cluster, QUIET_MILLIS / 2)).isPositive();
      awaitQuiescence(cluster);
      for (int i = 0; i < 20; i++) {
        assertThat(sent(cluster, 30_000)).isZero();
      }
      assertThat(cluster.leader().id()).isEqualTo(leader);
      assertThat(cluster.leader().node().status().term()).isEqualTo(term);
    }
  }

  @Test
  void requestOnAnyMemberWakesGroupTemporarily() {
    try (SteppedCluster cluster = cluster(2, DEEP)) {
      for (long member : cluster.configuration.voters()) {
        cluster.leader();
        awaitQuiescence(cluster);
        write(cluster, member, "by " + member);
        awaitQuiescence(cluster);
        CompletableFuture<List<String>> read = cluster.member(member).read();
        cluster.until("read", read::isDone);
        assertThat(resultOf(read)).contains("by " + member);
      }
      awaitQuiescence(cluster);
      assertThat(cluster.members.values())
          .allSatisfy(each -> assertThat(each.machine().applied()).hasSize(3));
    }
  }

  @Test
  void detectsLeaderCrashImmediately() {
    try (SteppedCluster cluster = cluster(3, DEEP)) {
      long leader = cluster.leader().id();
      awaitQuiescence(cluster);
      cluster.kill(leader);
      long before = cluster.clock.nanos();
      assertThat(cluster.leader().id()).isNotEqualTo(leader);
      assertThat(cluster.clock.nanos() - before).isLessThan(5_000_000_000L);
    }
  }

  @Test
  void detectsIsolatedLeaderOnClientRequest() {
    try (SteppedCluster cluster = cluster(4, DEEP)) {
      long leader = cluster.leader().id();
      awaitQuiescence(cluster);
      cluster.network.isolate(leader);
      long other = leader == 1 ? 2 : 1;
      CompletableFuture<Bytes> lost = cluster.member(other).propose("perhaps lost");
      cluster.until("the request completes", lost::isDone);
      write(cluster, other, "answered by another");
      assertThat(cluster.member(other).node().status().leader()).isNotEqualTo(leader);
    }
  }

  @Test
  void eventuallyDetectsIsolatedLeader() {
    try (SteppedCluster cluster = cluster(5, LIMITS)) {
      long leader = cluster.leader().id();
      awaitQuiescence(cluster);
      cluster.network.isolate(leader);
      cluster.until(
          "another member is the leader",
          () ->
              cluster.members.values().stream()
                  .anyMatch(each ->
                      each.id() != leader && each.node().status().role() == RoleName.LEADER));
    }
  }

  @Test
  void quiescesWithoutDeadMemberAndLetsItRejoin() {
    try (SteppedCluster cluster = cluster(6, DEEP)) {
      long dead = cluster.follower().id();
      awaitQuiescence(cluster);
      cluster.kill(dead);
      write(cluster, cluster.leader().id(), "without it");
      awaitQuiescence(cluster);
      cluster.start(dead);
      cluster.until(
          "the member has caught up",
          () -> cluster.member(dead).machine().applied().contains("without it"));
      awaitQuiescence(cluster);
    }
  }

  @Test
  void doesNotQuiesceWithoutMajority() {
    try (SteppedCluster cluster = cluster(7, DEEP)) {
      long leader = cluster.leader().id();
      awaitQuiescence(cluster);
      for (long member : cluster.configuration.voters()) {
        if (member != leader) {
          cluster.kill(member);
        }
      }
      cluster.until(
          "the leader steps down",
          () -> cluster.member(leader).node().status().role() != RoleName.LEADER);
    }
  }

  @Test
  void toleratesLostQuiesceMessages() {
    try (SteppedCluster cluster = cluster(8, LIMITS)) {
      cluster.leader();
      cluster.network.lose(message -> message instanceof PeerMessage.Quiesce);
      for (int i = 0; i < 4; i++) {
        cluster.advance(15_000);
      }
      cluster.network.heal();
      write(cluster, cluster.leader().id(), "after all");
    }
  }

  @Test
  void keepsAcknowledgedWritesUnderRandomFaults() {
    for (long seed = 100; seed < 140; seed++) {
      Random random = new Random(seed);
      List<String> acknowledged = new ArrayList<>();
      try (SteppedCluster cluster = cluster(seed, LIMITS)) {
        long dead = 0;
        for (int move = 0; move < 25; move++) {
          long member = 1L + random.nextInt(3);
          switch (random.nextInt(6)) {
            case 0 -> cluster.advance(random.nextInt(20_000));
            case 1 -> cluster.network.cut(member, 1L + random.nextInt(3));
            case 2 -> cluster.network.heal();
            case 3 -> {
              if (dead != 0) {
                cluster.start(dead);
                dead = 0;
              } else {
                cluster.kill(member);
                dead = member;
              }
            }
            default -> {
              if (member != dead) {
                String command = "move " + move;
                CompletableFuture<Bytes> response = cluster.member(member).propose(command);
                cluster.until("the request completes", response::isDone);
                if (!response.isCompletedExceptionally()) {
                  acknowledged.add(command);
                }
              }
            }
          }
        }
        cluster.network.heal();
        if (dead != 0) {
          cluster.start(dead);
        }
        write(cluster, cluster.leader().id(), "last");
        List<String> leaders = cluster.leader().machine().applied();
        assertThat(leaders).containsSubsequence(acknowledged);
        cluster.until(
            "all agree",
            () ->
                cluster.members.values().stream()
                    .allMatch(each -> each.machine().applied().equals(leaders)));
      }
    }
  }

  @Test
  void nodeWithoutQuiescenceIgnoresQuiesceMessage() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 9)) {
      long leader = cluster.leader().id();
      NodeStatus status = cluster.leader().node().status();
      for (SteppedCluster.Member each : cluster.members.values()) {
        if (each.id() != leader) {
          each.node().received(leader, new PeerMessage.Quiesce(status.term(), status.lastIndex()));
        }
      }
      cluster.kill(leader);
      assertThat(cluster.leader().id()).isNotEqualTo(leader);
    }
  }
}
