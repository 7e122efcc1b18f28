package dev.balsa.node.divergence;

import static dev.balsa.node.Requests.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.node.DivergedException;
import dev.balsa.node.Divergence;
import dev.balsa.node.ListMachine;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.driver.TurnedCluster;
import dev.balsa.node.driver.TurnedCluster.Member;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nondeterministic state machines in a manually stepped cluster. */
public class DivergenceClusterTest {
  private static final int BETWEEN = 8;
  private static final SnapshotLimits OFTEN = new SnapshotLimits(2048, 0, 1024, 2, 100, 1000);

  @TempDir Path directory;

  private final Map<Long, Long> bentAt = new HashMap<>();

  /** A state machine that returns one wrong result on demand. */
  private final class Bent extends ListMachine {
    private final long id;

    Bent(long id) {
      this.id = id;
    }

    @Override
    public Bytes apply(Entry entry) {
      Bytes answer = super.apply(entry);
      if (bentAt.replace(id, 0L, entry.index())) {
        return Bytes.utf8("member " + id + " is wrong");
      }
      return answer;
    }
  }

  private TurnedCluster cluster(int size, long seed, SnapshotLimits snapshots) {
    return new TurnedCluster(directory, size, seed, snapshots, BETWEEN, Bent::new);
  }

  private static void write(TurnedCluster cluster, String what) {
    CompletableFuture<Bytes> answer = cluster.leader().propose(what + " " + "x".repeat(60));
    cluster.until("the request completes", answer::isDone);
    resultOf(answer);
  }

  private static void writes(TurnedCluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      write(cluster, "write " + i);
    }
  }

  /** Makes a member return a wrong result for the next command. */
  private void bend(TurnedCluster cluster, long id) {
    bentAt.put(id, 0L);
    write(cluster, "bent");
    cluster.until("it is applied", () -> bentAt.getOrDefault(id, 0L) > 0);
  }

  private Divergence found(TurnedCluster cluster, Member odd) {
    while (odd.failure() == null) {
      CompletableFuture<Bytes> any = cluster.leader().propose("go on " + "x".repeat(60));
      cluster.until(
          "the write completes or the divergence is detected",
          () -> any.isDone() || odd.failure() != null);
      cluster.pass(50);
    }
    assertThat(odd.failure()).isInstanceOf(DivergedException.class);
    Divergence found = ((DivergedException) odd.failure()).divergence();
    assertThat(found.oddOnes()).containsExactly(odd.id());
    assertThat(found.index()).as("the first multiple").isEqualTo(next(bentAt.get(odd.id())));
    assertThat(found.equalIndex()).isEqualTo(found.index() - BETWEEN);
    return found;
  }

  private static long next(long index) {
    return (index + BETWEEN - 1) / BETWEEN * BETWEEN;
  }

  @Test
  void divergedFollowerStopsAndRecoversOnRestart() {
    try (TurnedCluster cluster = cluster(3, 11, SnapshotLimits.STANDARD)) {
      writes(cluster, 2 * BETWEEN);
      Member odd = cluster.follower();
      bend(cluster, odd.id());
      found(cluster, odd);
      cluster.kill(odd.id());
      Member again = cluster.start(odd.id());
      writes(cluster, 3 * BETWEEN);
      cluster.pass(2000);
      assertThat(again.failure()).isNull();
      assertThat(again.machine().applied()).isEqualTo(cluster.leader().machine().applied());
    }
  }

  @Test
  void divergedLeaderStopsAndOthersContinue() {
    try (TurnedCluster cluster = cluster(3, 12, SnapshotLimits.STANDARD)) {
      writes(cluster, 2 * BETWEEN);
      Member odd = cluster.leader();
      bend(cluster, odd.id());
      found(cluster, odd);
      cluster.kill(odd.id());
      writes(cluster, BETWEEN);
      assertThat(cluster.leader().id()).isNotEqualTo(odd.id());
    }
  }

  @Test
  void divergenceSurvivesSnapshotsAndRestarts() {
    try (TurnedCluster cluster = cluster(3, 13, OFTEN)) {
      writes(cluster, 2 * BETWEEN);
      Member odd = cluster.follower();
      long other = 6 - odd.id() - cluster.leader().id();
      // Without a majority no member stops, so the differing one takes a snapshot of its state.
      cluster.kill(other);
      bend(cluster, odd.id());
      while (odd.log().start().index() < bentAt.get(odd.id())) {
        writes(cluster, 1);
      }
      assertThat(odd.failure()).isNull();
      cluster.kill(odd.id());
      cluster.start(other);
      Member again = cluster.start(odd.id());
      while (again.failure() == null) {
        writes(cluster, 1);
        cluster.pass(100);
      }
      assertThat(again.failure())
          .isInstanceOfSatisfying(
              DivergedException.class,
              e -> assertThat(e.divergence().oddOnes()).containsExactly(odd.id()));
    }
  }

  @Test
  void noMemberStopsWithoutMajority() {
    try (TurnedCluster cluster = cluster(3, 14, SnapshotLimits.STANDARD)) {
      writes(cluster, 2 * BETWEEN);
      bentAt.put(1L, 0L);
      bentAt.put(2L, 0L);
      write(cluster, "bent twice");
      writes(cluster, 3 * BETWEEN);
      cluster.pass(2000);
      cluster.members.values().forEach(each -> assertThat(each.failure()).isNull());
    }
  }
}
