package dev.balsa.node.driver;

import static dev.balsa.node.Requests.assertNotDone;
import static dev.balsa.node.Requests.assertResult;
import static dev.balsa.node.Requests.assertUnknown;
import static dev.balsa.node.Requests.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Message;
import dev.balsa.core.RoleName;
import dev.balsa.node.Consistency;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.ReadResult;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.driver.SteppedCluster.Member;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests leadership transfer and read consistency levels. */
class LeadershipTest {
  @TempDir Path directory;

  private SteppedCluster cluster(int size) {
    return new SteppedCluster(directory, size, 4711);
  }

  private static CompletableFuture<ReadResult<List<String>>> read(Member member, Consistency how) {
    return member.node().read(how, member.machine()::applied);
  }

  @Test
  void transfersLeadershipToTarget() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      long next = cluster.follower().id();
      CompletableFuture<Long> over = leader.node().transferLeadership(next);
      CompletableFuture<Bytes> held = leader.propose("held");
      cluster.until("both requests complete", () -> over.isDone() && held.isDone());
      assertThat(over).isCompletedWithValue(next);
      assertResult(held, "1");
      assertThat(cluster.leader().id()).isEqualTo(next);
    }
  }

  @Test
  void rejectedTransferReportsReason() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      Member follower = cluster.follower();
      CompletableFuture<Long> elsewhere = follower.node().transferLeadership(leader.id());
      CompletableFuture<Long> unknown = leader.node().transferLeadership(9);
      cluster.settle();
      assertNotDone(elsewhere, Reason.NOT_LEADER);
      assertThat(Await.failure(elsewhere))
          .hasMessageContaining("send the request to member " + leader.id());
      assertNotDone(unknown, Reason.REJECTED);
      assertThat(Await.failure(unknown)).hasMessage("member 9 is not one of the other voters");
    }
  }

  @Test
  void failedTransferIsUnknownAndLeaderContinues() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      Member follower = cluster.follower();
      cluster.kill(follower.id());
      CompletableFuture<Long> over = leader.node().transferLeadership(follower.id());
      CompletableFuture<Bytes> held = leader.propose("held");
      cluster.until("both requests complete", () -> over.isDone() && held.isDone());
      assertUnknown(over);
      assertThat(Await.failure(over)).hasMessageContaining("is accepting proposals again");
      assertResult(held, "1");
    }
  }

  @Test
  void stoppingNodeFailsTransfers() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      Member follower = cluster.follower();
      CompletableFuture<Long> over = leader.node().transferLeadership(follower.id());
      leader.consensus().doWork();
      leader.stop();
      assertUnknown(over);
    }
  }

  private static Predicate<PeerMessage> counts(AtomicInteger timeoutNowCount) {
    return message -> {
      if (message instanceof PeerMessage.Consensus consensus
          && consensus.message() instanceof Message.TimeoutNow) {
        timeoutNowCount.incrementAndGet();
      }
      return false;
    };
  }

  @Test
  @SystemTest
  void closingLeaderTransfersLeadership() {
    try (ThreadCluster cluster = ThreadCluster.of(directory, 3)) {
      ThreadCluster.Member leader = cluster.leader();
      cluster.stop(leader.id());
      assertThat(cluster.members.values())
          .as("close returns only after another member is the leader")
          .anyMatch(member -> member.node().status().role() == RoleName.LEADER);
    }
  }

  @Test
  @SystemTest
  void transferOnCloseCanBeDisabled() {
    NodeLimits never = RealTimers.LIMITS.withTransferTimeout(0);
    try (ThreadCluster cluster = ThreadCluster.of(directory, 3, RealTimers.STABLE_LEADER, never)) {
      AtomicInteger timeoutNowCount = new AtomicInteger();
      cluster.network.lose(counts(timeoutNowCount));
      cluster.stop(cluster.leader().id());
      assertThat(timeoutNowCount).hasValue(0);
    }
  }

  @Test
  @SystemTest
  void singleMemberClosesWithoutTransfer() {
    try (ThreadCluster cluster = ThreadCluster.of(directory, 1)) {
      RaftNode only = cluster.leader().node();
      assertThat(only.transferBeforeClose()).isCompleted();
      only.close();
    }
  }

  /** Uses voters 1 to 3 and learner 4, with one follower stalled. */
  @Test
  void stalledFollowerDoesNotDelayReads() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      cluster.join(4);
      CompletableFuture<MembershipView> added =
          leader.node().changeMembers(now -> now.withLearner(4, "d:1"));
      cluster.until("the learner is added", added::isDone);
      cluster.until("the learner follows the leader", () -> cluster.agreed() == leader.id());
      Member still = cluster.member(leader.id() % 3 + 1);
      cluster.stalled.add(still.id());
      long before = cluster.clock.nanos();
      for (Member member : cluster.members.values()) {
        if (!member.equals(still)) {
          CompletableFuture<List<String>> read = member.read();
          cluster.settle();
          assertThat(read).as("member %d", member.id()).isCompletedWithValue(List.of());
        }
      }
      assertThat(cluster.clock.nanos()).isEqualTo(before);
      cluster.stalled.clear();
    }
  }

  @Test
  void linearizableReadIsNotStale() {
    try (SteppedCluster cluster = cluster(3)) {
      var read = read(cluster.follower(), Consistency.LINEARIZABLE);
      cluster.until("completed", read::isDone);
      assertThat(read).isCompletedWithValue(new ReadResult<>(List.of(), 0));
    }
  }

  @Test
  void localReadReportsKnownStaleness() {
    try (SteppedCluster cluster = cluster(3)) {
      Member follower = cluster.follower();
      var early = read(follower, Consistency.LOCAL);
      cluster.settle();
      assertThat(early).isCompletedWithValue(new ReadResult<>(List.of(), ReadResult.UNKNOWN));
      var fresh = read(follower, Consistency.LINEARIZABLE);
      cluster.until("completed", fresh::isDone);
      cluster.advance(70);
      var late = read(follower, Consistency.LOCAL);
      cluster.settle();
      assertThat(resultOf(late).staleMillis()).isBetween(70L, 100L);
    }
  }

  @Test
  void boundedReadIsLocalWithinBoundAndConfirmedBeyondIt() {
    try (SteppedCluster cluster = cluster(3)) {
      Member follower = cluster.follower();
      var first = read(follower, Consistency.bounded(100));
      cluster.until("confirmed", first::isDone);
      cluster.network.isolate(follower.id());
      cluster.advance(50);
      var alone = read(follower, Consistency.bounded(100));
      cluster.settle();
      assertThat(resultOf(alone).staleMillis()).isBetween(50L, 100L);
      cluster.advance(60);
      var late = read(follower, Consistency.bounded(100));
      cluster.until("ended", late::isDone);
      assertNotDone(late, Reason.NO_LEADER);
    }
  }

  @Test
  void validatesStalenessBound() {
    assertThatThrownBy(() -> Consistency.bounded(0))
        .hasMessage("maxStalenessMillis is 0; it must be from 1 to 3600000");
  }
}
