package dev.balsa.node.driver;

import static dev.balsa.node.Requests.assertNotDone;
import static dev.balsa.node.Requests.assertResult;
import static dev.balsa.node.Requests.assertUnknown;
import static dev.balsa.node.Requests.resultOf;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Message;
import dev.balsa.node.ListMachine;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.ForwardedProposal;
import dev.balsa.node.PeerMessage.ForwardedProposalResponse;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.driver.SteppedCluster.Member;
import dev.balsa.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests manually stepped clusters in simulated time. */
class SteppedClusterTest {
  @TempDir Path directory;

  private SteppedCluster cluster(int size) {
    return new SteppedCluster(directory, size, 4711);
  }

  @Test
  void leaderWriteCompletesWithoutDelay() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      CompletableFuture<Bytes> write = leader.propose("a");
      cluster.settle();
      assertResult(write, "1");
    }
  }

  @Test
  void rejectsUndecodableCommandWithoutStoppingMembers() {
    try (SteppedCluster cluster = cluster(3)) {
      assertNotDone(cluster.leader().node().propose(ListMachine.UNREADABLE), Reason.REJECTED);
      Member follower = cluster.follower();
      follower
          .node()
          .received(
              cluster.leader().id(), new ForwardedProposal(1, List.of(ListMachine.UNREADABLE)));
      CompletableFuture<Bytes> write = cluster.leader().propose("a");
      cluster.settle();
      assertResult(write, "1");
    }
  }

  @Test
  void followerAppliesWriteBeforeResponding() {
    try (SteppedCluster cluster = cluster(3)) {
      Member follower = cluster.follower();
      CompletableFuture<List<String>> seen =
          follower.propose("a").thenApply(response -> follower.machine().applied());
      cluster.until("completed", seen::isDone);
      assertThat(seen).isCompletedWithValue(List.of("a"));
    }
  }

  @Test
  void b06SingleMemberLeadsImmediatelyAfterRestart() {
    try (SteppedCluster cluster = cluster(1)) {
      CompletableFuture<Bytes> first = cluster.leader().propose("a");
      cluster.settle();
      assertResult(first, "1");
      cluster.kill(1);
      cluster.start(1);
      CompletableFuture<List<String>> read = cluster.leader().read();
      cluster.settle();
      assertThat(read).isCompletedWithValue(List.of("a"));
    }
  }

  @Test
  void b23SingleVoterAcknowledgesOnlyDurableWrites() {
    try (SteppedCluster cluster = cluster(1)) {
      Member lone = cluster.leader();
      cluster.settle();
      CompletableFuture<Bytes> write = lone.propose("a");
      for (int i = 0; i < 10; i++) {
        lone.consensus().doWork();
        lone.applier().doWork();
      }
      assertThat(write).isNotDone();
      assertThat(lone.logWriter().doWork()).isPositive();
      cluster.settle();
      assertResult(write, "1");
    }
  }

  @Test
  void withoutMajorityWriteIsUnknownAndReadIsNotDone() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      cluster.network.isolate(leader.id());
      CompletableFuture<Bytes> write = leader.propose("a");
      CompletableFuture<List<String>> read = leader.read();
      cluster.until("both requests complete", () -> write.isDone() && read.isDone());
      assertThat(cluster.clock.nanos() / 1_000_000).isLessThan(1000 + 6000);
      assertUnknown(write);
      assertNotDone(read, Reason.NO_LEADER);
    }
  }

  @Test
  void withoutLeaderWriteTimesOutAsNotDone() {
    try (SteppedCluster cluster = cluster(3)) {
      cluster.kill(2);
      cluster.kill(3);
      long begin = cluster.clock.nanos();
      CompletableFuture<Bytes> write = cluster.member(1).propose("a");
      cluster.until("ended", write::isDone);
      assertNotDone(write, Reason.NO_LEADER);
      assertThat((cluster.clock.nanos() - begin) / 1_000_000).isBetween(2000L, 2100L);
    }
  }

  @Test
  void writeBeforeElectionCompletesAfterIt() {
    try (SteppedCluster cluster = cluster(3)) {
      CompletableFuture<Bytes> write = cluster.member(2).propose("early");
      cluster.until("completed", write::isDone);
      assertResult(write, "1");
    }
  }

  @Test
  void forwardedWriteIsUnknownWhenLeaderIsKilled() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      Member follower = cluster.follower();
      cluster.network.lose(ForwardedProposalResponse.class::isInstance);
      cluster.network.lose(ForwardedProposal.class::isInstance);
      CompletableFuture<Bytes> write = follower.propose("a");
      CompletableFuture<Bytes> alsoSent = follower.propose("b");
      cluster.settle();
      cluster.kill(leader.id());
      cluster.settle();
      assertUnknown(write);
      assertUnknown(alsoSent);
      cluster.network.heal();
      CompletableFuture<Bytes> later = follower.propose("c");
      cluster.until("the new leader responds", later::isDone);
      assertResult(later, "1");
    }
  }

  @Test
  void b54OverwrittenWritesOfOldLeaderAreLost() {
    try (SteppedCluster cluster = cluster(3)) {
      Member old = cluster.leader();
      cluster.settle();
      cluster.network.isolate(old.id());
      List<CompletableFuture<Bytes>> writes = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        writes.add(old.propose("lost" + i));
      }
      cluster.until(
          "a successor",
          () ->
              cluster.members.values().stream()
                  .anyMatch(m -> m.id() != old.id() && m.node().status().leader() == m.id()));
      cluster.network.heal();
      cluster.until(
          "all requests complete", () -> writes.stream().allMatch(CompletableFuture::isDone));
      writes.forEach(write -> assertNotDone(write, Reason.LOST));
      CompletableFuture<List<String>> read = old.read();
      cluster.until("read", read::isDone);
      assertThat(read).isCompletedWithValue(List.of());
    }
  }

  @Test
  void appliedWriteWithLostResponseIsUnknown() {
    try (SteppedCluster cluster = cluster(3)) {
      Member follower = cluster.follower();
      cluster.network.lose(ForwardedProposalResponse.class::isInstance);
      CompletableFuture<Bytes> write = follower.propose("a");
      cluster.until("ended", write::isDone);
      assertUnknown(write);
      assertThat(follower.machine().applied()).containsExactly("a");
    }
  }

  @Test
  void b50SlowStateMachineCausesNoElection() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      cluster.settle();
      long term = leader.node().status().term();
      List<CompletableFuture<Bytes>> writes = new ArrayList<>();
      // Step everything except the appliers for ten seconds.
      for (int i = 0; i < 1000; i++) {
        if (i % 100 == 0) {
          writes.add(leader.propose("w" + i));
        }
        for (int round = 0; round < 10; round++) {
          for (Member member : cluster.members.values()) {
            member.consensus().doWork();
            member.logWriter().doWork();
          }
        }
        cluster.clock.advanceMillis(10);
      }
      NodeStatus status = leader.node().status();
      assertThat(status.term()).isEqualTo(term);
      assertThat(status.appliedIndex()).isEqualTo(1);
      assertThat(status.commitIndex()).isEqualTo(11);
      assertThat(status.lastContactMillis()).as("it leads").isZero();
      cluster.settle();
      assertThat(leader.machine().applied()).hasSize(10);
      assertThat(writes).allMatch(CompletableFuture::isDone);
    }
  }

  @Test
  void b48HeartbeatsContinueWhileLeaderDiskIsSlow() {
    try (SteppedCluster cluster = cluster(3)) {
      Member leader = cluster.leader();
      cluster.settle();
      long term = leader.node().status().term();
      CompletableFuture<Bytes> write = leader.propose("a");
      // The leader's write takes 700 ms, much longer than the followers' writes.
      for (int i = 0; i < 70; i++) {
        for (int round = 0; round < 10; round++) {
          for (Member member : cluster.members.values()) {
            member.consensus().doWork();
            member.applier().doWork();
            if (member.id() != leader.id()) {
              member.logWriter().doWork();
            }
          }
        }
        cluster.clock.advanceMillis(10);
      }
      assertThat(cluster.members.values())
          .allMatch(member -> member.node().status().term() == term);
      assertThat(write).isNotDone();
      cluster.settle();
      assertResult(write, "1");
    }
  }

  @Test
  void b51ApplyExceptionStopsNodeAndIsReported() {
    try (SteppedCluster cluster = cluster(1)) {
      Member lone = cluster.leader();
      CompletableFuture<Bytes> good = lone.propose("good");
      cluster.settle();
      CompletableFuture<Bytes> poison = lone.node().propose(ListMachine.POISON);
      CompletableFuture<Bytes> next = lone.propose("next");
      cluster.settle();
      assertResult(good, "1");
      assertThat(lone.node().status().phase()).isEqualTo(NodeStatus.Phase.FAILED);
      assertThat(lone.failure()).hasRootCauseMessage("poisoned");
      lone.stop();
      assertUnknown(poison);
      assertUnknown(next);
      assertNotDone(lone.propose("late"), Reason.STOPPED);
    }
  }

  @Test
  void failedSyncStopsOnlyThatNode() {
    try (SteppedCluster cluster = cluster(3)) {
      Member old = cluster.leader();
      cluster.settle();
      old.disk().syncError = "Input/output error";
      CompletableFuture<Bytes> write = old.propose("a");
      cluster.settle();
      assertThat(old.node().status().phase()).isEqualTo(NodeStatus.Phase.FAILED);
      assertThat(old.failure()).hasMessageContaining("Input/output error");
      old.stop();
      assertThat(write).isDone();
      cluster.kill(old.id());
      CompletableFuture<List<String>> read = cluster.follower().read();
      cluster.until("the others respond", read::isDone);
      assertThat(resultOf(read)).isIn(List.of(), List.of("a"));
    }
  }

  @Test
  void commandsBeyondUncommittedLimitWaitInOrder() {
    try (SteppedCluster cluster = cluster(3)) {
      cluster.leader();
      // Each member submits 40,000 bytes, and the leader's limit is 65,536.
      List<List<CompletableFuture<Bytes>>> writes =
          cluster.members.values().stream()
              .map(each -> each.node().proposeAll(nCopies(10, Bytes.utf8("x".repeat(4000)))))
              .toList();
      cluster.settle();
      for (List<CompletableFuture<Bytes>> own : writes) {
        assertThat(own.stream().map(each -> Long.valueOf(resultOf(each).utf8()))).isSorted();
      }
    }
  }

  @Test
  void rejectsRequestsBeyondQueueLimits() {
    try (SteppedCluster cluster = cluster(1)) {
      RaftNode node = cluster.member(1).node();
      assertNotDone(node.propose(Bytes.wrap(new byte[4097])), Reason.TOO_LARGE);
      List<CompletableFuture<Bytes>> writes = new ArrayList<>();
      for (int i = 0; i < (1 << 20) / (4096 + 128); i++) {
        writes.add(node.propose(Bytes.wrap(new byte[4096])));
      }
      CompletableFuture<Bytes> tooMuch = node.propose(Bytes.wrap(new byte[4096]));
      assertNotDone(tooMuch, Reason.OVERLOADED);
      assertThat(Await.failure(tooMuch))
          .hasMessageContaining("bytes are pending, and proposalBytesMax is 1048576");
      for (int i = 0; i < 1000; i++) {
        assertThat(node.readLocal(() -> "r")).isNotDone();
      }
      CompletableFuture<String> read = node.read(() -> "r");
      assertNotDone(read, Reason.OVERLOADED);
      assertThat(Await.failure(read)).hasMessageContaining("readsMax is 1000");
      for (int i = 0; i < RequestIntake.ADMIN_REQUESTS_MAX; i++) {
        assertThat(node.upgrade(1)).isNotDone();
      }
      for (CompletableFuture<?> request :
          List.of(
              node.transferLeadership(1),
              node.changeMembers(members -> members),
              node.upgrade(1),
              node.takeSnapshot())) {
        assertNotDone(request, Reason.OVERLOADED);
        assertThat(Await.failure(request)).hasMessageContaining("256 administrative requests");
      }
      cluster.until(
          "all requests complete", () -> writes.stream().allMatch(CompletableFuture::isDone));
      assertThat(node.propose(Bytes.wrap(new byte[4096]))).isNotDone();
      assertThat(node.read(() -> "r")).isNotDone();
    }
  }

  @Test
  void misdirectedMessagesAndFloodsAreDroppedAndCounted() {
    try (SteppedCluster cluster = cluster(3)) {
      RaftNode node = cluster.member(1).node();
      Message fromTwo = new Message.RequestVoteResponse(2, 1, 1, false);
      node.received(3, new PeerMessage.Consensus(fromTwo));
      node.received(2, new PeerMessage.Consensus(new Message.PreVote(2, 3, 1, 0, 0)));
      assertThat(node.status().messagesDropped()).isEqualTo(2);
      for (int i = 0; i < 1003; i++) {
        node.received(2, new PeerMessage.Consensus(fromTwo));
      }
      assertThat(node.status().messagesDropped()).isEqualTo(5);
    }
  }

  @Test
  void closeCompletesAllRequests() {
    SteppedCluster cluster = cluster(3);
    Member leader = cluster.leader();
    Member follower = cluster.follower();
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      all.add(leader.propose("l" + i));
      all.add(follower.propose("f" + i));
      all.add(leader.read());
      all.add(follower.read());
      if (i % 100 == 0) {
        cluster.turn();
      }
    }
    cluster.close();
    assertThat(all).allMatch(CompletableFuture::isDone);
  }

  @Test
  void canCloseFromCallback() {
    try (SteppedCluster cluster = cluster(1)) {
      Member lone = cluster.leader();
      CountDownLatch closed = new CountDownLatch(1);
      CompletableFuture<Void> chained =
          lone.propose("a")
              .thenRun(() -> {
                lone.stop();
                closed.countDown();
              });
      cluster.settle();
      assertThat(chained).isCompleted();
      assertThat(closed.getCount()).isZero();
      assertThat(lone.node().status().phase()).isEqualTo(NodeStatus.Phase.STOPPED);
    }
  }
}
