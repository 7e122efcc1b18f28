package dev.balsa.node.divergence;

import static dev.balsa.node.Requests.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.node.DivergedException;
import dev.balsa.node.Divergence;
import dev.balsa.node.ListMachine;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.driver.SteppedCluster;
import dev.balsa.node.driver.SteppedCluster.Member;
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

  private final Map<Long, Long> faultIndexes = new HashMap<>();

  /** A state machine that returns one wrong result on demand. */
  private final class FaultyMachine extends ListMachine {
    private final long id;

    FaultyMachine(long id) {
      this.id = id;
    }

    @Override
    public Bytes apply(Entry entry) {
      Bytes response = super.apply(entry);
      if (faultIndexes.replace(id, 0L, entry.index())) {
        return Bytes.utf8("member " + id + " is wrong");
      }
      return response;
    }
  }

  private SteppedCluster cluster(int size, long seed, SnapshotLimits snapshots) {
    return new SteppedCluster(directory, size, seed, snapshots, BETWEEN, FaultyMachine::new);
  }

  private static void write(SteppedCluster cluster, String what) {
    CompletableFuture<Bytes> response = cluster.leader().propose(what + " " + "x".repeat(60));
    cluster.until("the request completes", response::isDone);
    resultOf(response);
  }

  private static void writes(SteppedCluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      write(cluster, "write " + i);
    }
  }

  /** Makes a member return a wrong result for the next command. */
  private void injectFault(SteppedCluster cluster, long id) {
    faultIndexes.put(id, 0L);
    write(cluster, "bent");
    cluster.until("it is applied", () -> faultIndexes.getOrDefault(id, 0L) > 0);
  }

  private Divergence found(SteppedCluster cluster, Member diverged) {
    while (diverged.failure() == null) {
      CompletableFuture<Bytes> any = cluster.leader().propose("go on " + "x".repeat(60));
      cluster.until(
          "the write completes or the divergence is detected",
          () -> any.isDone() || diverged.failure() != null);
      cluster.advance(50);
    }
    assertThat(diverged.failure()).isInstanceOf(DivergedException.class);
    Divergence found = ((DivergedException) diverged.failure()).divergence();
    assertThat(found.divergedMembers()).containsExactly(diverged.id());
    assertThat(found.index())
        .as("the first multiple")
        .isEqualTo(next(faultIndexes.get(diverged.id())));
    assertThat(found.equalIndex()).isEqualTo(found.index() - BETWEEN);
    return found;
  }

  private static long next(long index) {
    return (index + BETWEEN - 1) / BETWEEN * BETWEEN;
  }

  @Test
  void divergedFollowerStopsAndRecoversOnRestart() {
    try (SteppedCluster cluster = cluster(3, 11, SnapshotLimits.DEFAULT)) {
      writes(cluster, 2 * BETWEEN);
      Member diverged = cluster.follower();
      injectFault(cluster, diverged.id());
      found(cluster, diverged);
      cluster.kill(diverged.id());
      Member again = cluster.start(diverged.id());
      writes(cluster, 3 * BETWEEN);
      cluster.advance(2000);
      assertThat(again.failure()).isNull();
      assertThat(again.machine().applied()).isEqualTo(cluster.leader().machine().applied());
    }
  }

  @Test
  void divergedLeaderStopsAndOthersContinue() {
    try (SteppedCluster cluster = cluster(3, 12, SnapshotLimits.DEFAULT)) {
      writes(cluster, 2 * BETWEEN);
      Member diverged = cluster.leader();
      injectFault(cluster, diverged.id());
      found(cluster, diverged);
      cluster.kill(diverged.id());
      writes(cluster, BETWEEN);
      assertThat(cluster.leader().id()).isNotEqualTo(diverged.id());
    }
  }

  @Test
  void divergenceSurvivesSnapshotsAndRestarts() {
    try (SteppedCluster cluster = cluster(3, 13, OFTEN)) {
      writes(cluster, 2 * BETWEEN);
      Member diverged = cluster.follower();
      long other = 6 - diverged.id() - cluster.leader().id();
      // Without a majority no member stops, so the differing one takes a snapshot of its state.
      cluster.kill(other);
      injectFault(cluster, diverged.id());
      while (diverged.log().start().index() < faultIndexes.get(diverged.id())) {
        writes(cluster, 1);
      }
      assertThat(diverged.failure()).isNull();
      cluster.kill(diverged.id());
      cluster.start(other);
      Member again = cluster.start(diverged.id());
      while (again.failure() == null) {
        writes(cluster, 1);
        cluster.advance(100);
      }
      assertThat(again.failure())
          .isInstanceOfSatisfying(
              DivergedException.class,
              e -> assertThat(e.divergence().divergedMembers()).containsExactly(diverged.id()));
    }
  }

  @Test
  void noMemberStopsWithoutMajority() {
    try (SteppedCluster cluster = cluster(3, 14, SnapshotLimits.DEFAULT)) {
      writes(cluster, 2 * BETWEEN);
      faultIndexes.put(1L, 0L);
      faultIndexes.put(2L, 0L);
      write(cluster, "bent twice");
      writes(cluster, 3 * BETWEEN);
      cluster.advance(2000);
      cluster.members.values().forEach(each -> assertThat(each.failure()).isNull());
    }
  }
}
