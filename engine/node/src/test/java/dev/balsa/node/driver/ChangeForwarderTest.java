package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.balsa.core.Configuration;
import dev.balsa.core.Message;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.ChangeOptions;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.MembershipView;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.driver.SteppedCluster.Member;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Execution(CONCURRENT)
@CampaignPart("models")
class ChangeForwarderTest {
  private static final ChangeOptions PATIENT = ChangeOptions.within(50_000);
  private static final ChangeOptions AS_ETCD = new ChangeOptions(50_000, false, members -> {});

  @TempDir Path directory;

  private static CompletableFuture<MembershipView> request(
      Member at, Kind kind, long member, ChangeOptions options) {
    boolean adds = kind == Kind.ADD_VOTER || kind == Kind.ADD_LEARNER;
    return at.node()
        .requestChange(new ChangeRequest(kind, member, adds ? "d:" + member : ""), options);
  }

  private static <T> CompletableFuture<T> ended(
      SteppedCluster cluster, CompletableFuture<T> request) {
    cluster.until("the request ends", request::isDone);
    return request;
  }

  private static Configuration members(SteppedCluster cluster) {
    return cluster.leader().node().status().members().configuration();
  }

  private static NotDone rejection(SteppedCluster cluster, CompletableFuture<?> request) {
    assertThat(ended(cluster, request).exceptionNow()).isInstanceOf(NotDone.class);
    return (NotDone) request.exceptionNow();
  }

  static LongStream seeds() {
    return Seeds.take(Effort.choose(8, 60, 1000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void changeSucceedsWheneverTheLeaderIsLost(long seed) {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, seed)) {
      Random random = cluster.random;
      cluster.leader();
      cluster.join(4);
      List<Kind> kinds =
          List.of(random.nextBoolean() ? Kind.ADD_VOTER : Kind.ADD_LEARNER, Kind.REMOVE);
      for (Kind kind : kinds) {
        cluster.advance(2000);
        Member leader = cluster.member(cluster.member(1).node().status().leader());
        Member caller = cluster.member(leader.id() % 3 + 1);
        boolean losesResponses = random.nextBoolean();
        cluster.network.lose(
            message -> losesResponses && message instanceof ForwardedChangeResponse);
        var change = request(caller, kind, 4, PATIENT);
        for (int turns = random.nextInt(30); turns > 0; turns--) {
          cluster.turn();
        }
        cluster.kill(leader.id());
        cluster.advance(random.nextInt(1000));
        cluster.network.heal();
        var _ = leader.id() == 4 ? cluster.join(4) : cluster.start(leader.id());
        Configuration after = ended(cluster, change).join().configuration();
        assertThat(after.isMember(4)).isEqualTo(kind != Kind.REMOVE);
        assertThat(after.votes(4)).isEqualTo(kind == Kind.ADD_VOTER);
        assertThat(caller.node().status().members().configuration()).isEqualTo(after);
      }
    }
  }

  @Test
  void concurrentChangesWaitForEachOther() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      cluster.leader();
      var changes =
          LongStream.of(1, 2, 3)
              .mapToObj(id -> request(cluster.member(id), Kind.ADD_LEARNER, 3 + id, PATIENT))
              .toList();
      changes.forEach(change -> assertThat(ended(cluster, change)).isCompleted());
      assertThat(members(cluster).learners()).containsExactly(4L, 5L, 6L);
    }
  }

  @Test
  void preconditionAppliesToTheConfigurationThatIsChanged() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      cluster.leader();
      ChangeOptions oneLearner =
          new ChangeOptions(50_000, true, ChangeForwarderTest::assertNoLearners);
      var changes =
          LongStream.of(1, 2, 3)
              .mapToObj(id -> request(cluster.member(id), Kind.ADD_LEARNER, 3 + id, oneLearner))
              .toList();
      cluster.until("all end", () -> changes.stream().allMatch(CompletableFuture::isDone));
      assertThat(changes).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(2);
      assertThat(members(cluster).learners()).hasSize(1);
    }
  }

  private static void assertNoLearners(Configuration now) {
    if (!now.learners().isEmpty()) {
      throw new IllegalStateException("there is a learner");
    }
  }

  @Test
  void removalWaitsUntilSilentVoterTimesOutAndIsThenRejected() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member old = cluster.leader();
      Member successor = cluster.follower();
      cluster.advance(100);
      cluster.kill(1 + 2 + 3 - old.id() - successor.id());
      assertThat(ended(cluster, old.node().transferLeadership(successor.id()))).isCompleted();

      var removal = request(successor, Kind.REMOVE, old.id(), PATIENT);
      cluster.advance(100);
      assertThat(removal).isNotDone();
      assertThat(rejection(cluster, removal).obstacle()).isEqualTo(NotDone.Obstacle.QUORUM_LOSS);
    }
  }

  @Test
  void leaderRemovesItselfAfterATransfer() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member leader = cluster.leader();
      cluster.advance(100);
      assertThat(ended(cluster, request(leader, Kind.REMOVE, leader.id(), PATIENT))).isCompleted();
      cluster.kill(leader.id());
      assertThat(cluster.agreed()).isNotIn(0L, leader.id());
    }
  }

  @Test
  void leaderThatCannotTransferTriesTwiceAndSaysWhy() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member leader = cluster.leader();
      cluster.advance(100);
      cluster.network.lose(
          message -> message instanceof PeerMessage.Consensus(Message.TimeoutNow timeout));
      long startNanos = cluster.clock.nanos();
      NotDone rejected = rejection(cluster, request(leader, Kind.REMOVE, leader.id(), PATIENT));
      assertThat(rejected).hasMessageContaining("cannot transfer its leadership");
      assertThat((cluster.clock.nanos() - startNanos) / 1_000_000)
          .isLessThan(3L * leader.node().settings().consensus().electionTimeoutMillis());
      assertThat(members(cluster).voters()).hasSize(3);
    }
  }

  @Test
  void onlyTheCallersTimeoutEndsTheWaitForANewVoter() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member follower = cluster.follower();
      var brief = request(follower, Kind.ADD_VOTER, 4, ChangeOptions.within(1000));
      assertThat(ended(cluster, brief).exceptionNow())
          .isInstanceOf(Unknown.class)
          .hasMessageContaining("has not caught up");
      var patient = request(follower, Kind.ADD_VOTER, 5, PATIENT);
      cluster.advance(SteppedCluster.LIMITS.timeouts().changeTimeoutMillis() + 5000);
      assertThat(patient).isNotDone();
      cluster.join(4);
      cluster.join(5);
      assertThat(ended(cluster, patient).join().configuration().voters()).hasSize(5);
    }
  }

  @Test
  void changeThatMustNotWaitForNewVotersNamesItsObstacle() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member follower = cluster.follower();
      assertThat(ended(cluster, request(follower, Kind.ADD_LEARNER, 4, AS_ETCD))).isCompleted();
      assertThat(rejection(cluster, request(follower, Kind.PROMOTE, 4, AS_ETCD)).obstacle())
          .isEqualTo(NotDone.Obstacle.LEARNER_BEHIND);
      assertThat(ended(cluster, request(follower, Kind.ADD_VOTER, 5, AS_ETCD))).isCompleted();
      assertThat(
              rejection(cluster, request(follower, Kind.REMOVE, follower.id(), AS_ETCD)).obstacle())
          .isEqualTo(NotDone.Obstacle.VOTER_NOT_STARTED);
      assertThat(ended(cluster, request(follower, Kind.REMOVE, 5, AS_ETCD))).isCompleted();
    }
  }

  @Test
  void changeThatIsCanceledDuringATurnReturnsItsQuota() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 816)) {
      cluster.leader();
      Member follower = cluster.follower();
      cluster.advance(100);
      cluster.network.lose(message -> message instanceof ForwardedChange);
      List<CompletableFuture<?>> all = new ArrayList<>();
      var cancels = new ChangeOptions(50_000, false, members -> all.getLast().cancel(false));
      for (int i = 0; i <= RequestIntake.ADMIN_REQUESTS_MAX; i++) {
        all.add(request(follower, Kind.REMOVE, 4, cancels));
        cluster.settle();
        assertThat(all.getLast()).as("request %d", i).isCancelled();
      }
    }
  }

  @Test
  void administrativeRequestsAreLimitedAndLeaveRoomForReads() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 817)) {
      Member leader = cluster.leader();
      RaftNode node = leader.node();
      List<Supplier<CompletableFuture<?>>> kinds =
          List.of(
              node::upgrade,
              node::takeSnapshot,
              () -> node.transferLeadership(leader.id()),
              () -> request(leader, Kind.REMOVE, 4, PATIENT));
      for (int i = 0; i < RequestIntake.ADMIN_REQUESTS_MAX; i++) {
        assertThat(kinds.get(cluster.random.nextInt(kinds.size())).get().cancel(false)).isTrue();
      }
      kinds.forEach(kind -> assertThat(kind.get()).isCompletedExceptionally());
      assertThat(ended(cluster, node.read(() -> true))).isCompleted();
    }
  }

  @Test
  void delayedChangeDoesNotUndoLaterOne() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member leader = cluster.leader();
      Member follower = cluster.follower();
      cluster.advance(100);
      List<PeerMessage> delayed = new ArrayList<>();
      cluster.network.lose(message -> message instanceof ForwardedChange && delayed.add(message));
      var removal = request(follower, Kind.REMOVE, 4, PATIENT);
      cluster.settle();
      removal.cancel(false);
      cluster.network.heal();
      assertThat(ended(cluster, request(follower, Kind.ADD_LEARNER, 4, PATIENT))).isCompleted();

      leader.node().received(follower.id(), delayed.getFirst());
      cluster.advance(100);
      assertThat(members(cluster).learners()).containsExactly(4L);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void removalOrDemotionBehindANewVoterIsRejected(long seed) {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, seed)) {
      Random random = cluster.random;
      cluster.leader();
      Member caller = cluster.member(1 + random.nextInt(3));
      long kept = caller.id() % 3 + 1;
      long removed = kept % 3 + 1;
      assertThat(ended(cluster, request(caller, Kind.ADD_VOTER, 4, AS_ETCD))).isCompleted();

      Kind kind = random.nextBoolean() ? Kind.REMOVE : Kind.ADD_LEARNER;
      assertThat(rejection(cluster, request(caller, kind, kept, PATIENT)))
          .hasMessage("member 4 has not caught up; start or remove it first");

      boolean starts = random.nextBoolean();
      if (starts) {
        cluster.join(4);
        cluster.until("it votes", () -> members(cluster).votes(4));
      } else {
        assertThat(ended(cluster, request(caller, Kind.REMOVE, 4, PATIENT))).isCompleted();
      }
      var removal = request(caller, Kind.REMOVE, removed, PATIENT);
      assertThat(ended(cluster, removal).join().configuration().voters())
          .contains(caller.id(), kept)
          .hasSize(starts ? 3 : 2);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void removingTheNewVoterCancelsAReplacement(long seed) {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, seed)) {
      Random random = cluster.random;
      cluster.leader();
      cluster.advance(100);
      Member caller = cluster.member(1 + random.nextInt(3));
      Configuration before = members(cluster);
      var replacement =
          caller
              .node()
              .requestChange(
                  new ChangeRequest(Kind.REPLACE, 4, "d:4", 1 + random.nextInt(3)), PATIENT);
      cluster.until(
          "it has started", () -> caller.node().status().members().configuration().isStaging());

      var removal = request(caller, Kind.REMOVE, 4, random.nextBoolean() ? PATIENT : AS_ETCD);
      assertThat(ended(cluster, removal).join().configuration()).isEqualTo(before);
      assertThat(rejection(cluster, replacement)).hasMessageContaining("superseded");
    }
  }

  @Test
  void memberThatIsRejoiningIsRemovedWithItsReplacement() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member leader = cluster.leader();
      long lost = cluster.follower().id();
      long successor = MemberId.successor(lost, cluster.random::nextLong);
      cluster.advance(100);
      cluster.kill(lost);
      var rejoin = leader.node().changeMembers(now -> now.replacing(lost, successor, "d:4"));
      cluster.advance(100);
      assertThat(rejoin).isNotDone();

      assertThat(ended(cluster, request(leader, Kind.REMOVE, lost, PATIENT))).isCompleted();
      assertThat(members(cluster).members()).hasSize(2).doesNotContain(lost, successor);
    }
  }
}
