package dev.balsa.node.driver;

import static dev.balsa.node.Requests.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.node.Consistency;
import dev.balsa.node.ListMachine;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.Witness;
import dev.balsa.node.driver.SteppedCluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster of two full members and a witness. */
class WitnessTest {
  private static final long WITNESS = 3;

  /** Takes a snapshot every 4 KiB and retains no log. */
  private static final SnapshotLimits OFTEN = new SnapshotLimits(4096, 0, 1024, 2, 100, 1000);

  private static final String FILLER = "x".repeat(200);

  @TempDir Path directory;

  private SteppedCluster cluster() {
    SteppedCluster cluster =
        new SteppedCluster(directory, 3, 4711, OFTEN, 16, id -> new ListMachine());
    cluster.kill(WITNESS);
    cluster.witnesses.add(WITNESS);
    cluster.start(WITNESS);
    return cluster;
  }

  /** Waits for a full member to become leader, since the witness only leads temporarily. */
  private static Member leader(SteppedCluster cluster) {
    cluster.until(
        "a full member is the leader", () -> cluster.agreed() != 0 && cluster.agreed() != WITNESS);
    return cluster.leader();
  }

  private static long other(Member leader) {
    return leader.id() == 1 ? 2 : 1;
  }

  private static void write(SteppedCluster cluster, Member at, int count) {
    for (int i = 0; i < count; i++) {
      CompletableFuture<Bytes> write = at.propose("c" + i + FILLER);
      cluster.until("written", write::isDone);
      assertThat(write).isCompleted();
    }
  }

  @Test
  void majorityWithWitnessCommits() {
    try (SteppedCluster cluster = cluster()) {
      Member leader = leader(cluster);
      cluster.kill(other(leader));
      write(cluster, leader, 10);
      assertThat(leader.machine().applied()).hasSize(10);
      Member witness = cluster.member(WITNESS);
      cluster.until(
          "the witness has caught up",
          () -> witness.node().status().durableIndex() == leader.node().status().lastIndex());
      assertThat(witness.machine().applied()).isEmpty();
    }
  }

  @Test
  void witnessReplicatesItsEntriesAndTransfersLeadership() {
    try (SteppedCluster cluster = cluster()) {
      Member first = leader(cluster);
      long second = other(first);
      cluster.kill(second);
      write(cluster, first, 10);
      cluster.kill(first.id());
      cluster.start(second);
      cluster.until("the witness leads", () -> cluster.agreed() == WITNESS);
      Member heir = leader(cluster);
      assertThat(heir.id()).isEqualTo(second);
      CompletableFuture<List<String>> read = heir.read();
      cluster.until("read", read::isDone);
      assertThat(resultOf(read)).hasSize(10);
    }
  }

  @Test
  void fullMemberServesClientsWhileWitnessLeads() {
    try (SteppedCluster cluster = cluster()) {
      Member first = leader(cluster);
      long second = other(first);
      cluster.kill(second);
      write(cluster, first, 1);
      cluster.kill(first.id());
      Member back = cluster.start(second);
      cluster.until("the witness leads", () -> cluster.agreed() == WITNESS);
      CompletableFuture<Bytes> write = back.propose("more");
      cluster.until("written", write::isDone);
      assertThat(write).isCompleted();
      assertThat(back.machine().applied()).hasSize(2);
    }
  }

  @Test
  void witnessRejectsClientRequests() {
    try (SteppedCluster cluster = cluster()) {
      leader(cluster);
      RaftNode witness = cluster.member(WITNESS).node();
      for (CompletableFuture<?> each :
          List.of(
              witness.propose(Bytes.utf8("a")),
              witness.read(() -> "b"),
              witness.readLocal(() -> "c"),
              witness.read(new Consistency.Bounded(1000), () -> "d"))) {
        assertThat(rejection(each)).isEqualTo(NotDone.Reason.NOT_LEADER);
      }
      assertThat(rejection(witness.takeSnapshot())).isEqualTo(NotDone.Reason.REJECTED);
      assertThatThrownBy(witness.propose(Bytes.utf8("a"))::join)
          .hasMessageContaining("member 3 is a witness and has no state");
    }
  }

  private static NotDone.Reason rejection(CompletableFuture<?> request) {
    assertThat(request).isCompletedExceptionally();
    return ((NotDone) request.exceptionNow()).reason();
  }

  @Test
  void witnessHandlesRequestsThatNeedNoState() {
    try (SteppedCluster cluster = cluster()) {
      Member leader = leader(cluster);
      CompletableFuture<Long> handed = leader.node().transferLeadership(HardState.NONE);
      cluster.until("leadership is transferred", handed::isDone);
      assertThat(resultOf(handed)).isEqualTo(other(leader));
      CompletableFuture<MembershipView> change =
          cluster.member(WITNESS).node().changeMembers(now -> now.without(2));
      cluster.until("the change is rejected", change::isDone);
      assertThat(rejection(change)).isEqualTo(NotDone.Reason.NOT_LEADER);
    }
  }

  @Test
  void witnessCompactsLogWithFetchedSnapshots() throws IOException {
    try (SteppedCluster cluster = cluster()) {
      Member leader = leader(cluster);
      write(cluster, leader, 400);
      Member witness = cluster.member(WITNESS);
      cluster.until(
          "the witness has compacted half of its log", () -> witness.log().start().index() > 200);
      assertThat(witness.log().snapshots().newest()).isNotNull();
      assertThat(witness.log().read(1, 1)).isEmpty();
      cluster.advance(3000);
      assertThat(witness.failure()).isNull();
    }
  }

  @Test
  void witnessTriesNextMemberForSnapshot() {
    try (SteppedCluster cluster = cluster()) {
      Member leader = leader(cluster);
      cluster.kill(other(leader));
      write(cluster, leader, 100);
      Member witness = cluster.member(WITNESS);
      cluster.until("the witness has a snapshot", () -> witness.log().start().index() > 0);
    }
  }

  @Test
  void sendsNoSnapshotToUpToDateWitness() {
    try (SteppedCluster cluster = cluster()) {
      Member leader = leader(cluster);
      write(cluster, leader, 40);
      cluster.until("the leader has a snapshot", () -> leader.log().snapshots().newest() != null);
      cluster.settle();
      long newest = leader.node().status().snapshotIndex();
      List<PeerMessage> sent = new ArrayList<>();
      cluster.network.lose(message -> {
        sent.add(message);
        return false;
      });
      leader.node().received(WITNESS, new PeerMessage.SnapshotRequest(newest, false));
      cluster.settle();
      assertThat(sent).noneMatch(PeerMessage.SnapshotChunk.class::isInstance);
      leader.node().received(WITNESS, new PeerMessage.SnapshotRequest(newest - 1, false));
      cluster.settle();
      assertThat(sent).anyMatch(PeerMessage.SnapshotChunk.class::isInstance);
    }
  }

  @Test
  void witnessCanRestartAsFullMember() {
    try (SteppedCluster cluster = cluster()) {
      Member leader = leader(cluster);
      write(cluster, leader, 400);
      cluster.until(
          "the witness has a snapshot", () -> cluster.member(WITNESS).log().start().index() > 0);
      cluster.kill(WITNESS);
      cluster.witnesses.clear();
      Member full = cluster.start(WITNESS);
      cluster.until(
          "it has the whole state",
          () -> full.machine().applied().equals(leader.machine().applied()));
      cluster.advance(3000);
      assertThat(full.failure()).isNull();
    }
  }

  @Test
  void witnessIsExcludedFromDivergenceChecks() {
    try (SteppedCluster cluster = cluster()) {
      write(cluster, leader(cluster), 100);
      cluster.advance(5000);
      assertThat(cluster.members.values()).allMatch(each -> each.failure() == null);
      assertThat(cluster.member(WITNESS).node().status().role()).isEqualTo(RoleName.FOLLOWER);
    }
  }

  @Test
  void rejectsWitnessWithNonzeroPriority() {
    NodeSettings eager = NodeSettings.of(1, new Configuration(List.of(1L)), 7);
    assertThatThrownBy(() -> Witness.check(eager, new Witness()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a witness must have priority 0");
  }

  @Test
  void rejectsRegularMemberWithPriorityOfWitness() {
    NodeSettings usual = NodeSettings.of(1, new Configuration(List.of(1L)), 7);
    NodeSettings lowest = usual.withConsensus(usual.consensus().withPriority(0));
    assertThatThrownBy(() -> Witness.check(lowest, new ListMachine()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a regular member at least 1");
  }
}
