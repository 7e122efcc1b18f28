package dev.balsa.testkit.recipes;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.internal.barrier.BarrierRecipe;
import dev.balsa.internal.data.MapRecipe;
import dev.balsa.internal.election.ElectionRecipe;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.holds.LockMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.latch.LatchRecipe;
import dev.balsa.internal.locks.LockRecipe;
import dev.balsa.internal.locks.ReadWriteLockRecipe;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.queue.QueueConsumer;
import dev.balsa.internal.queue.QueueKeys;
import dev.balsa.internal.queue.QueueRecipe;
import dev.balsa.internal.queue.Queues;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.semaphore.SemaphoreRecipe;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Registration;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import dev.balsa.testkit.recipes.MeteredBackend.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts the work of the blocking recipes, and checks that their waiters survive a watch gap. */
@BalsaTest(members = 1)
@CampaignPart("models")
class WaitersTest {
  private static final int FEW = 20;
  private static final int MANY = Effort.choose(200, 200, 2000);
  private static final Bytes PREFIX = Bytes.utf8("/recipe/");

  enum Recipe {
    LOCK,
    READ_WRITE_LOCK,
    SEMAPHORE,
    ELECTION,
    LATCH,
    BARRIER,
    QUEUE_TAKE,
    QUEUE_RECEIVE
  }

  private record Instance(Balsa client, MeteredBackend meter, RecipeContext context) {}

  private final Map<Work, Long> work = new EnumMap<>(Work.class);
  private final List<Instance> instances = new ArrayList<>();
  private final Map<RecipeContext, Queues> queues = new IdentityHashMap<>();
  private TestCluster cluster;

  @BeforeEach
  void connect(TestCluster started) throws InterruptedException {
    cluster = started;
    for (int i = 0; i < 2; i++) {
      RemoteBalsa client = (RemoteBalsa) cluster.client();
      var meter =
          new MeteredBackend(client.backend(), ((EmbeddedMember) cluster.member(1)).store(), work);
      Requests requests = new Requests(meter.backend);
      var context = new RecipeContext(requests, new SharedLease(requests, null, 600), "client");
      instances.add(new Instance(client, meter, context));
      lock(context).acquire().close();
    }
    work.clear();
  }

  @Test
  @FaultsTest
  void registeredEntriesShareOneWatchAndIdleWithoutWork() {
    Instance instance = instances.getFirst();
    var map = new MapRecipe<>(instance.context, KeyLayout.map("m"), Codec.utf8(), Codec.utf8());
    List<Registration<String>> all =
        IntStream.range(0, 300).mapToObj(i -> map.register("k" + i, "v")).toList();
    cluster.advance(ofSeconds(5));
    assertThat(work).containsEntry(Work.WATCHES, 1L).containsEntry(Work.REQUESTS, 301L);

    instance.meter.dropEvents();
    map.clear();
    cluster.advance(ofSeconds(1));
    instance.meter.reportGap();
    cluster.advance(ofSeconds(5));
    assertThat(map.size()).isEqualTo(300);

    work.clear();
    cluster.advance(ofSeconds(30));
    assertThat(work).doesNotContainKey(Work.REQUESTS);
    all.forEach(Registration::close);
    assertThat(instance.meter.openWatches).isZero();
  }

  private static DistributedLock lock(RecipeContext context) {
    return new LockRecipe(context, PREFIX, LockMode.EXCLUSIVE);
  }

  private DistributedQueue<String> queue(RecipeContext context) {
    Queues shared = queues.computeIfAbsent(context, _ -> new Queues());
    return new QueueRecipe<>(
        context.requests(),
        new QueueConsumer(context, shared, new QueueKeys(PREFIX)),
        Codec.utf8());
  }

  @Test
  void uncontendedLockTakesTwoRequestsAndNoWatch() throws Exception {
    Instance instance = instances.getFirst();
    DistributedLock lock = lock(instance.context);
    List<Callable<Boolean>> ways =
        List.of(
            Executors.callable(lock::lock, true),
            lock::tryLock,
            () -> lock.tryLock(1, TimeUnit.DAYS));
    for (Callable<Boolean> way : ways) {
      work.clear();
      assertThat(way.call()).isTrue();
      lock.unlock();
      cluster.advance(ofSeconds(1));
      assertThat(work).containsEntry(Work.REQUESTS, 2L).doesNotContainKey(Work.WATCHES);
      assertThat(instance.meter.openWatches).isZero();
    }
  }

  @Test
  void holdNoticesDeletionBeforeAndAfterItsWatchStarts() throws Exception {
    RecipeContext context = instances.getFirst().context;
    for (int millis = 0; millis < 200; millis += 15) {
      LeasedKey hold = (LeasedKey) lock(context).acquire();
      cluster.advance(Duration.ofMillis(millis));
      instances.getLast().context.write(DeleteRangeRequest.of(hold.key()), Response.class).await();
      cluster.advance(Duration.ofMillis(Math.max(0, 100 - millis) + 10));
      assertThat(hold.isHeld()).as("deleted after %d ms", millis).isFalse();
    }
  }

  @Test
  void busyLockTakesAboutOneRequestPerHandover() {
    List<Long> tokens = new ArrayList<>();
    List<CompletableFuture<?>> threads = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      Instance instance = instances.get(i % instances.size());
      threads.add(
          instance.client.async(() -> {
            while (tokens.size() < 100) {
              try (Hold hold = lock(instance.context).acquire()) {
                tokens.add(hold.token());
              }
            }
            return true;
          }));
    }
    threads.forEach(CompletableFuture::join);

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    assertThat(work.get(Work.REQUESTS)).isLessThan(tokens.size() * 5L / 4);
  }

  /** Returns the hold of an instance that has just released the lock, and defers new waiters. */
  private Hold holdBusyLock(Instance instance) throws InterruptedException {
    Hold first = lock(instance.context).acquire();
    CompletableFuture<Hold> second = instance.client.async(lock(instance.context)::acquire);
    cluster.advance(ofSeconds(1));
    first.close();
    return second.join();
  }

  @Test
  void deferredWaiterKeepsItsPlaceBehindALongHold() throws Exception {
    Instance own = instances.getFirst();
    Instance other = instances.getLast();
    Hold hold = holdBusyLock(own);
    CompletableFuture<Hold> deferred = own.client.async(lock(own.context)::acquire);
    cluster.advance(Duration.ofMillis(100));
    CompletableFuture<Hold> later = other.client.async(lock(other.context)::acquire);
    cluster.advance(ofSeconds(1));

    hold.close();

    assertThat(deferred).succeedsWithin(ofSeconds(1));
    assertThat(later).isNotDone();
  }

  @Test
  void releaseReportsALossAlthoughTheDeferredWaiterIsRejected() throws Exception {
    Instance instance = instances.getFirst();
    Hold hold = holdBusyLock(instance);
    CompletableFuture<Hold> deferred = instance.client.async(lock(instance.context)::acquire);
    instance.meter.dropEvents();
    var member = (EmbeddedMember) cluster.member(1);
    long lease = member.store().range(RangeRequest.prefix(PREFIX)).kvs().getFirst().lease();
    var _ = ((RemoteBalsa) instance.client).backend().write(new LeaseRevokeRequest(lease));
    cluster.advance(Duration.ofMillis(1));

    assertThatThrownBy(hold::close).isInstanceOf(HoldEndedException.class);

    instance.meter.reportGap();
    cluster.advance(ofSeconds(1));
    instance.meter.reportGap();
    assertThat(deferred).succeedsWithin(ofSeconds(5));
  }

  @Test
  void failedTryLockTakesOneRequestAndWritesNothing() throws Exception {
    Hold hold = lock(instances.getFirst().context).acquire();
    cluster.advance(ofSeconds(1)); // The holder starts its watch.
    work.clear();
    assertThat(lock(instances.getLast().context).tryLock()).isFalse();
    cluster.advance(ofSeconds(1));
    assertThat(work).containsEntry(Work.REQUESTS, 1L).doesNotContainKey(Work.WATCHES);
    assertThat(((EmbeddedMember) cluster.member(1)).store().view().revision())
        .isEqualTo(hold.token());
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void workPerGrantDoesNotGrowWithWaiters(Recipe recipe) throws Exception {
    serve(recipe, FEW, () -> {}, () -> {});
    Map<Work, Long> few = new EnumMap<>(work);
    work.clear();
    serve(recipe, MANY, () -> {}, () -> {});
    for (Work kind : Work.values()) {
      // A cost that is linear in the number of waiters would be ten times as high.
      assertThat(work.getOrDefault(kind, 0L) / (double) MANY)
          .as("%s per grant; %s for few and %s for many", kind, few, work)
          .isLessThanOrEqualTo(1.25 * few.getOrDefault(kind, 0L) / FEW);
    }
  }

  @ParameterizedTest
  @EnumSource
  void waitersReadAgainAfterGap(Recipe recipe) throws Exception {
    // A waiter that is alone in its instance both opens and closes the shared watch.
    serve(recipe, 1, () -> {}, () -> {});
    serve(
        recipe,
        4,
        () -> instances.forEach(each -> each.meter.dropEvents()),
        () -> instances.forEach(each -> each.meter.reportGap()));
  }

  /** Blocks the recipe, lets waiters queue up, unblocks it, and waits until all are served. */
  private void serve(Recipe recipe, int waiters, Runnable beforeOpening, Runnable afterOpening)
      throws Exception {
    Instance first = instances.getFirst();
    AutoCloseable opening = block(recipe, first.context, waiters);
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (int i = 0; i < waiters; i++) {
      Instance instance = instances.get(i % instances.size());
      int index = i;
      all.add(instance.client.async(() -> await(recipe, instance.context, waiters, index)));
    }
    cluster.advance(ofSeconds(1));
    assertThat(all).noneMatch(CompletableFuture::isDone);
    beforeOpening.run();
    all.add(
        first.client.async(() -> {
          opening.close();
          return true;
        }));
    cluster.advance(ofSeconds(1));
    afterOpening.run();
    all.forEach(each -> assertThat(each).succeedsWithin(ofSeconds(100)));
    cluster.advance(ofSeconds(1));
    assertThat(instances).allMatch(each -> each.meter.openWatches == 0, "all watches are closed");
    LockFaultsTest.write(cluster, DeleteRangeRequest.prefix(PREFIX));
  }

  private AutoCloseable block(Recipe recipe, RecipeContext context, int waiters)
      throws InterruptedException {
    return switch (recipe) {
      case LOCK, ELECTION -> lock(context).acquire();
      case READ_WRITE_LOCK -> new ReadWriteLockRecipe(context, PREFIX).writeLock().acquire();
      case SEMAPHORE -> SemaphoreRecipe.open(context, PREFIX, 3).acquire(3);
      case LATCH ->
          () -> {
            for (int i = 0; i < waiters; i++) {
              new LatchRecipe(context, PREFIX, waiters).countDown();
            }
          };
      case BARRIER -> new BarrierRecipe(context, PREFIX, waiters + 1)::await;
      case QUEUE_TAKE, QUEUE_RECEIVE ->
          () -> {
            for (int i = 0; i < waiters; i++) {
              queue(context).put("element");
            }
          };
    };
  }

  private boolean await(Recipe recipe, RecipeContext context, int waiters, int index)
      throws InterruptedException {
    switch (recipe) {
      case LOCK -> lock(context).acquire().close();
      case READ_WRITE_LOCK -> {
        var lock = new ReadWriteLockRecipe(context, PREFIX);
        (index % 5 == 0 ? lock.writeLock() : lock.readLock()).acquire().close();
      }
      case SEMAPHORE -> new SemaphoreRecipe(context, PREFIX, 3).acquire(1).close();
      case ELECTION -> {
        try (LeaderElection election = new ElectionRecipe(context, PREFIX).campaign()) {
          election.waitUntilLeader();
        }
      }
      case LATCH -> new LatchRecipe(context, PREFIX, waiters).await();
      case BARRIER -> new BarrierRecipe(context, PREFIX, waiters + 1).await();
      case QUEUE_TAKE -> queue(context).take();
      case QUEUE_RECEIVE -> queue(context).receive().done();
    }
    return true;
  }
}
