package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.exception.LockLostException;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.partitions.PartitionsRecipe;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.Requests;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import dev.balsa.testkit.recipes.MeteredBackend.Work;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@CampaignPart("recipes")
@FaultsTest
class PartitionsTest {
  private static final int LEASE_SECONDS = 10;

  private final TestCluster cluster = SeededClusters.start(3, Seeds.FIRST);
  private final List<Instance> instances = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private int assignments;

  private class Instance implements PartitionTask {
    /** The holds of the running tasks. The end of a test unwinds all of them at once. */
    final Map<Integer, Hold> owned = new ConcurrentSkipListMap<>();

    final Balsa balsa;
    PartitionMembership membership;
    Duration stopTime = Duration.ZERO;

    Instance(Balsa balsa) {
      this.balsa = balsa;
    }

    Instance join(int size) {
      membership = balsa.partitions("g", size).join("instance " + instances.size(), this);
      instances.add(this);
      return this;
    }

    @Override
    public void run(int partition, Hold hold) throws InterruptedException {
      owned.put(partition, hold);
      assignments++;
      events.add("assigned " + partition);
      try {
        work();
      } catch (InterruptedException mustStop) {
        balsa.sleep(stopTime);
        owned.remove(partition);
        events.add((hold.isHeld() ? "stopped " : "lost ") + partition);
        throw mustStop;
      }
    }

    void work() throws InterruptedException {
      balsa.sleep(ChronoUnit.FOREVER.getDuration());
    }
  }

  static LongStream seeds() {
    return Seeds.take(2);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Balsa draw(SplittableRandom random) {
    return switch (random.nextInt(3)) {
      case 0 -> cluster.client();
      case 1 -> cluster.etcdClient();
      default -> cluster.member(1 + random.nextInt(3));
    };
  }

  private void assertBalanced(int size) {
    var shares = instances.stream().mapToInt(each -> each.owned.size()).summaryStatistics();
    assertThat(shares.getMax() - shares.getMin()).isLessThanOrEqualTo(1);
    assertThat(instances.stream().flatMap(each -> each.owned.keySet().stream()).sorted().toList())
        .isEqualTo(IntStream.range(0, size).boxed().toList());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aJoinOrADepartureMovesOnlyWhatItRequires(long seed) {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(1, 300);
    for (int step = 0; step < 20; step++) {
      assignments = 0;
      int required;
      if (instances.size() < 2 || random.nextInt(5) < 3) {
        new Instance(draw(random)).join(size);
        required = size / instances.size();
      } else {
        Instance leaving = instances.remove(random.nextInt(instances.size()));
        required = leaving.owned.size();
        if (leaving.balsa instanceof RemoteBalsa && random.nextInt(3) == 0) {
          cluster.kill(leaving.balsa);
          cluster.advance(ofSeconds(LEASE_SECONDS));
        } else {
          leaving.membership.close();
          assertThat(leaving.owned).isEmpty();
          assertThat(leaving.membership.terminated()).isCompleted();
        }
      }
      cluster.advance(ofSeconds(1));

      assertBalanced(size);
      assertThat(assignments).as("only the required partitions move").isEqualTo(required);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void ownersRegainTheSamePartitionsAfterAnOutage(long seed) {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(5, 300);
    IntStream.range(0, 5).forEach(_ -> new Instance(draw(random)).join(size));
    cluster.advance(ofSeconds(1));
    for (int outage = 0; outage < 2; outage++) {
      var before = instances.stream().map(each -> Map.copyOf(each.owned)).toList();

      IntStream.rangeClosed(1, 3).forEach(cluster::isolate);
      cluster.advance(ofSeconds(LEASE_SECONDS + random.nextInt(2, 30)));
      assertThat(instances).allMatch(each -> each.owned.isEmpty());
      assignments = 0;
      cluster.heal();
      cluster.advance(ofSeconds(30));

      assertThat(assignments).as("owners regain the same partitions").isEqualTo(size);
      for (int i = 0; i < instances.size(); i++) {
        Instance instance = instances.get(i);
        assertThat(instance.owned.keySet())
            .as("owners regain the same partitions")
            .isEqualTo(before.get(i).keySet());
        before
            .get(i)
            .forEach((partition, old) ->
                assertThat(instance.owned.get(partition).token()).isGreaterThan(old.token()));
      }
      Balsa first = instances.getFirst().balsa;
      Hold old = before.getFirst().values().iterator().next();
      assertThatThrownBy(() -> write(first, old)).isInstanceOf(LockLostException.class);
      write(first, instances.getFirst().owned.values().iterator().next());
    }
  }

  private static void write(Balsa balsa, Hold hold) {
    balsa.runInTransaction(tx -> {
      tx.require(hold);
      balsa.counter("writes").within(tx).add(1);
    });
  }

  @Test
  void theNextOwnerStartsAfterTheTaskEvenIfItOutlastsTheClose() {
    Instance first = new Instance(cluster.client()).join(1);
    new Instance(cluster.client()).join(1);
    cluster.advance(ofSeconds(1));
    first.stopTime = ofSeconds(5);

    first.membership.close();
    assertThat(events).containsExactly("assigned 0");
    cluster.advance(ofMillis(3200));

    assertThat(events).containsExactly("assigned 0", "stopped 0", "assigned 0");
  }

  @Test
  void closingTheInstanceStopsTheWorkAndHandsOverAtOnce() {
    Instance first = new Instance(cluster.member(1)).join(2);
    Instance second = new Instance(cluster.client()).join(2);
    cluster.advance(ofSeconds(1));
    second.stopTime = ofMillis(500);
    events.clear();

    second.balsa.close();
    cluster.advance(ofMillis(200));

    assertThat(events).containsExactly("stopped 1", "assigned 1");
    assertThat(first.owned).hasSize(2);
    assertThat(second.membership.terminated()).isCompleted();
  }

  @Test
  void aMemberHandsOverCleanlyIfItLeavesTheGroupBeforeItIsRemoved() {
    Instance clean = new Instance(cluster.member(3)).join(1);
    new Instance(cluster.member(2)).join(1);
    new Instance(cluster.member(1)).join(1);
    cluster.advance(ofSeconds(1));

    clean.membership.close();
    clean.membership.terminated().join();
    cluster.advance(ofMillis(200));
    cluster.removeMember(3);
    assertThat(events).containsExactly("assigned 0", "stopped 0", "assigned 0");

    events.clear();
    cluster.removeMember(2);
    cluster.advance(ofSeconds(2));
    assertThat(events).doesNotContain("stopped 0", "assigned 0");
    cluster.advance(ofSeconds(LEASE_SECONDS + 2));
    assertThat(events).endsWith("assigned 0");
  }

  @Test
  void aTaskMayCloseItsOwnMembership() {
    Instance instance =
        new Instance(cluster.client()) {
          @Override
          void work() throws InterruptedException {
            membership.close();
            super.work();
          }
        }.join(3);
    cluster.advance(ofMillis(500));

    assertThat(events).containsExactly("assigned 0", "stopped 0");
    assertThat(instance.membership.terminated()).isCompleted();
    assertThat(instance.balsa.partitions("g", 7).owners()).isEmpty();
  }

  @Test
  void aTaskThatClosesItsInstanceKeepsOnlyItsOwnPartitionUntilTheLeaseExpires() {
    Balsa client = cluster.client();
    List<Duration> closeTimes = new ArrayList<>();
    client
        .partitions("g", 2)
        .join((partition, _) -> {
          client.sleep(ofSeconds(partition == 0 ? 1 : 60));
          Duration start = cluster.elapsed();
          client.close();
          closeTimes.add(cluster.elapsed().minus(start));
        });
    cluster.advance(ofSeconds(3));

    assertThat(closeTimes).singleElement().matches(time -> time.toSeconds() == 0);
    PartitionGroup group = cluster.member(1).partitions("g", 2);
    assertThat(group.owners()).containsKey(0);
    cluster.advance(ofSeconds(LEASE_SECONDS));
    assertThat(group.owners()).isEmpty();
  }

  @Test
  void aTaskThatReturnsKeepsItsPartitionUntilItMustMove() {
    List<Hold> holds = new ArrayList<>();
    PartitionGroup group = cluster.client().partitions("g", 2);
    PartitionMembership first = group.join("first", (_, hold) -> holds.add(hold));
    cluster.advance(ofSeconds(3));
    assertThat(holds).hasSize(2).allMatch(Hold::isHeld);

    new Instance(cluster.client()).join(2);
    cluster.advance(ofMillis(500));

    assertThat(holds).map(Hold::isHeld).containsExactly(true, false);
    assertThat(first.owned()).isEqualTo(Map.of(0, holds.getFirst()));
    assertThat(group.owners()).isEqualTo(Map.of(0, "first", 1, "instance 0"));
  }

  @Test
  void tasksStopTogetherWhenTheirOwnerIsCutOff() {
    Instance cutOff = new Instance(cluster.client()).join(60);
    cutOff.stopTime = ofSeconds(1);
    cluster.advance(ofSeconds(1));

    cluster.isolate(cutOff.balsa);
    cluster.advance(ofSeconds(LEASE_SECONDS + 1));

    assertThat(cutOff.owned).isEmpty();
    assertThat(events).filteredOn(event -> event.startsWith("lost")).hasSize(60);
  }

  @Test
  void anOwnerRegainsItsPartitionsWhileTheirTasksAreStillStopping() {
    Instance slow = new Instance(cluster.client()).join(4);
    new Instance(cluster.client()).join(4);
    cluster.advance(ofSeconds(1));
    PartitionGroup group = cluster.member(1).partitions("g", 4);
    Map<Integer, String> before = group.owners();
    slow.stopTime = ofSeconds(35);

    IntStream.rangeClosed(1, 3).forEach(cluster::isolate);
    cluster.advance(ofSeconds(LEASE_SECONDS + 1));
    events.clear();
    cluster.heal();
    cluster.advance(ofSeconds(25));

    assertThat(group.owners()).isEqualTo(before);
    assertThat(slow.membership.owned().values()).hasSize(2).allMatch(Hold::isHeld);
    assertThat(events).containsExactlyInAnyOrder("assigned 2", "assigned 3");
    events.clear();
    cluster.advance(ofSeconds(10));
    assertThat(events).containsExactlyInAnyOrder("lost 0", "lost 1", "assigned 0", "assigned 1");
    assertThat(events).containsSubsequence("lost 0", "assigned 0");
    assertThat(slow.owned).isEqualTo(slow.membership.owned());
  }

  @Test
  void anInstanceHasJoinedEvenIfItsShareIsEmpty() throws InterruptedException {
    new Instance(cluster.client()).join(1);
    Balsa late = cluster.client();
    cluster.isolate(late);
    PartitionMembership membership = new Instance(late).join(1).membership;
    assertThat(membership.awaitJoined(ofSeconds(1))).isFalse();

    cluster.heal();

    assertThat(membership.awaitJoined(ofSeconds(30))).isTrue();
    assertThat(membership.awaitFirstCall(Duration.ZERO)).isTrue();
    cluster.advance(ofSeconds(1));
    assertThat(membership.owned()).isEmpty();
  }

  @Test
  void aPartitionWhoseHoldIsClosedIsAssignedAgain() {
    Instance instance = new Instance(cluster.etcdClient()).join(1);
    cluster.advance(ofSeconds(1));
    Hold closed = instance.owned.get(0);

    closed.close();
    cluster.advance(ofSeconds(1));

    assertThat(events).containsExactly("assigned 0", "lost 0", "assigned 0");
    assertThat(instance.owned.get(0).token()).isGreaterThan(closed.token());
  }

  @Test
  void anotherNumberOfPartitionsIsRefusedUntilAllInstancesHaveLeft() {
    Instance first = new Instance(cluster.client()).join(64);
    cluster.advance(ofSeconds(1));
    for (int size : List.of(6, 63, 640, 7)) {
      String message = "/partitions/g has 64 partitions, not " + size + ".";
      Balsa other = size % 2 == 0 ? cluster.etcdClient() : cluster.member(1);
      assertThatIllegalStateException()
          .isThrownBy(() -> new Instance(other).join(size))
          .withMessageContaining(message);
      assertThatIllegalStateException()
          .isThrownBy(() -> other.partitions("g", size).owner(0))
          .withMessageContaining(message);
      assertThatIllegalStateException()
          .isThrownBy(() -> other.partitions("g", size).owners())
          .withMessageContaining(message);
    }
    assertThat(cluster.member(2).partitions("g", 64).owner(63)).contains("instance 0");

    first.membership.close();
    instances.clear();
    new Instance(cluster.client()).join(7);
    cluster.advance(ofSeconds(1));
    assertBalanced(7);
  }

  @Test
  void anInstanceThatReturnsToAGroupOfAnotherSizeIsTold() {
    Instance paused = new Instance(cluster.client()).join(2);
    cluster.pause(paused.balsa);
    cluster.advance(ofSeconds(LEASE_SECONDS + 1));
    new Instance(cluster.client()).join(3);
    cluster.resume(paused.balsa);
    cluster.advance(ofSeconds(5));

    assertThat(paused.membership.terminated().exceptionNow())
        .hasMessageContaining("has 3 partitions, not 2");
  }

  /** The first is the check value of CRC-32, 0xCBF43926, and zlib computed the others. */
  @Test
  void thePartitionOfAKeyNeverChanges() {
    PartitionGroup group = cluster.member(1).partitions("g", 1000);

    assertThat(Set.of("123456789")).map(group::partitionOf).containsExactly(262);
    assertThat(List.of("", "ann", "Zoë 🙂")).map(group::partitionOf).containsExactly(0, 347, 499);
    for (int size : List.of(0, -1, PartitionGroup.SIZE_MAX + 1)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> cluster.member(1).partitions("g", size));
    }
    assertThatThrownBy(() -> group.owner(group.size()))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void thousandsOfPartitionsNeedOneWatchAndFewRequests() {
    Map<Work, Long> work = new EnumMap<>(Work.class);
    Balsa client = cluster.client();
    var store = ((EmbeddedMember) cluster.member(1)).store();
    var metered = new MeteredBackend(((RemoteBalsa) client).backend(), store, work);
    var requests = new Requests(metered.backend);
    var context = new RecipeContext(requests, new SharedLease(requests, null, 600), "client");
    Instance instance = new Instance(client);

    PartitionGroup group = new PartitionsRecipe(context, KeyLayout.partitions("g"), 4096);
    PartitionMembership membership = group.join(instance);
    cluster.advance(ofSeconds(2));

    assertThat(instance.owned).hasSize(4096);
    assertThat(work.get(Work.WATCHES)).isOne();
    assertThat(work.get(Work.REQUESTS)).isLessThanOrEqualTo(3 + 41);

    work.clear();
    assertThat(membership.owned()).hasSize(4096);
    assertThat(group.owners()).hasSize(4096);
    assertThat(work.get(Work.REQUESTS)).isOne();

    work.clear();
    membership.close();
    assertThat(work.get(Work.REQUESTS)).isEqualTo(1 + 41);
  }

  @Test
  @CampaignOnly
  void fiftyInstancesRebalanceWithinASecondOfTheEndOfALease() {
    IntStream.range(0, 50).forEach(_ -> new Instance(cluster.client()).join(4096));
    cluster.advance(ofSeconds(3));
    assertBalanced(4096);
    Instance victim = instances.remove(7);
    int partition = victim.owned.keySet().iterator().next();
    PartitionGroup group = cluster.member(1).partitions("g", 4096);

    cluster.kill(victim.balsa);
    while (group.owner(partition).equals(Optional.of("instance 7"))) {
      cluster.advance(ofMillis(100));
    }
    cluster.advance(ofMillis(900));

    assertBalanced(4096);
  }
}
