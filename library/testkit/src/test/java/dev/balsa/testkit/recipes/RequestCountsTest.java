package dev.balsa.testkit.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.barrier.BarrierRecipe;
import dev.balsa.internal.data.MapRecipe;
import dev.balsa.internal.election.ElectionRecipe;
import dev.balsa.internal.holds.LockMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.latch.LatchRecipe;
import dev.balsa.internal.locks.LockRecipe;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.queue.QueueConsumer;
import dev.balsa.internal.queue.QueueKeys;
import dev.balsa.internal.queue.QueueRecipe;
import dev.balsa.internal.queue.Queues;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.requests.Requests;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.Response;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import dev.balsa.testkit.recipes.MeteredBackend.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how much clients ask of the cluster for one round of each recipe. */
@FaultsTest
class RequestCountsTest {
  private static final Bytes PREFIX = Bytes.utf8("/recipe/");
  private static final int ROUNDS = 20;

  /** The replicated writes, the reads and the new watches of all clients. */
  private record Counts(long writes, long reads, long watches) {}

  /** A client whose requests are counted. */
  private record Instance(
      Balsa client, MeteredBackend meter, RecipeContext context, QueueConsumer consumer) {
    DistributedQueue<String> queue() {
      return new QueueRecipe<>(context.requests(), consumer, Codec.utf8());
    }

    DistributedMap<String, String> map() {
      return new MapRecipe<>(context, PREFIX, Codec.utf8(), Codec.utf8());
    }

    DistributedLock lock() {
      return new LockRecipe(context, PREFIX, LockMode.EXCLUSIVE);
    }
  }

  @FunctionalInterface
  private interface Task {
    void run(Instance instance) throws Exception;
  }

  private final TestCluster cluster = SeededClusters.start(1, Seeds.FIRST);
  private final Map<Work, Long> work = new EnumMap<>(Work.class);
  private final List<Instance> all = Stream.generate(this::connect).limit(3).toList();
  private final Instance first = all.getFirst();
  private final Instance last = all.getLast();

  private Instance connect() {
    Balsa client = cluster.client();
    var store = ((EmbeddedMember) cluster.member(1)).store();
    var meter = new MeteredBackend(((RemoteBalsa) client).backend(), store, work);
    var requests = new Requests(meter.backend);
    var context = new RecipeContext(requests, new SharedLease(requests, null, 600), "client");
    context.lease().get();
    work.clear();
    return new Instance(
        client, meter, context, new QueueConsumer(context, new Queues(), new QueueKeys(PREFIX)));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Returns the counts since the last call, including what follows in the background. */
  private Counts counts() {
    cluster.advance(Duration.ofMillis(200));
    long writes = work.getOrDefault(Work.WRITES, 0L);
    long reads = work.getOrDefault(Work.REQUESTS, 0L) - writes;
    Counts counts = new Counts(writes, reads, work.getOrDefault(Work.WATCHES, 0L));
    work.clear();
    return counts;
  }

  private static CompletableFuture<?> repeat(Instance instance, int times, Task task) {
    return instance.client.async(() -> {
      for (int i = 0; i < times; i++) {
        task.run(instance);
      }
      return true;
    });
  }

  private void inEachClient(int threads, Task task) {
    Collections.nCopies(threads, all).stream()
        .flatMap(List::stream)
        .map(instance -> repeat(instance, ROUNDS, task))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void uncontendedLock() throws Exception {
    first.lock().acquire().close();
    assertThat(counts()).isEqualTo(new Counts(2, 0, 0));
  }

  @Test
  void lockWithOneThreadInEachClient() {
    inEachClient(1, instance -> instance.lock().acquire().close());
    assertThat(counts()).isEqualTo(new Counts(2 * 3 * ROUNDS, 0, 3));
  }

  @Test
  void changesOfTheLeader() {
    inEachClient(
        1,
        instance -> {
          try (var election = new ElectionRecipe(instance.context, PREFIX).campaign()) {
            election.waitUntilLeader();
          }
        });
    assertThat(counts()).isEqualTo(new Counts(2 * 3 * ROUNDS, 0, 3));
  }

  @Test
  void registration() {
    first.map().register("key", "value").close();
    assertThat(counts()).isEqualTo(new Counts(2, 1, 0));

    var _ = first.map().register("key", "value");
    assertThat(counts()).as("one that lasts").isEqualTo(new Counts(1, 1, 1));
  }

  @Test
  void fromMapToListener() {
    List<Object> heard = new ArrayList<>();
    last.map().listen(heard::add);
    counts();
    first.map().put("key", "value");
    assertThat(counts()).isEqualTo(new Counts(1, 0, 0));
    assertThat(heard).hasSize(1);
  }

  @Test
  void latchWithTwoWaiters() {
    new LatchRecipe(first.context, PREFIX, 1).reset(1);
    var waiters =
        all.subList(1, 3).stream()
            .map(each -> repeat(each, 1, _ -> new LatchRecipe(each.context, PREFIX, 1).await()))
            .toList();
    cluster.advance(Duration.ofSeconds(1));
    new LatchRecipe(first.context, PREFIX, 1).countDown();
    waiters.forEach(CompletableFuture::join);
    assertThat(counts()).isEqualTo(new Counts(2, 2, 2));
  }

  @Test
  void barrierOfThreeParties() {
    inEachClient(1, instance -> new BarrierRecipe(instance.context, PREFIX, 3).await());
    // A round has three arrivals and two confirmations. Only the last has separate deletions.
    assertThat(counts()).isEqualTo(new Counts(5 * ROUNDS + 3, 0, 3));
  }

  /** Counts the rounds after the first, in each of which a waiting consumer gets an element. */
  private Counts deliveries(Task producer, Task consumer) throws Exception {
    for (int round = 0; round <= ROUNDS; round++) {
      var consumed = repeat(last, 1, consumer);
      cluster.advance(Duration.ofMillis(10));
      if (round == 1) {
        work.clear();
      }
      producer.run(first);
      consumed.join();
    }
    return counts();
  }

  @Test
  void fromQueueToTaker() throws Exception {
    assertThat(deliveries(each -> each.queue().put("element"), each -> each.queue().take()))
        .isEqualTo(new Counts(2 * ROUNDS, 0, 0));
  }

  @Test
  void fromQueueToReceiver() throws Exception {
    Task receive = each -> each.queue().receive().done();
    assertThat(deliveries(each -> each.queue().put("element"), receive))
        .isEqualTo(new Counts(3 * ROUNDS, 0, 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 10})
  void waitingTakerThatLosesAnElementNeedsOneWrite(int instances) {
    List<String> taken = new ArrayList<>();
    for (Instance instance : Stream.generate(this::connect).limit(instances).toList()) {
      DistributedQueue<String> queue = instance.queue();
      var _ = repeat(instance, Integer.MAX_VALUE, _ -> taken.add(queue.take()));
    }
    counts();

    for (int round = 0; round < ROUNDS; round++) {
      first.queue().put("element");
      cluster.advance(Duration.ofMillis(50));
    }

    assertThat(taken).hasSize(ROUNDS);
    assertThat(counts().writes()).isLessThanOrEqualTo((1L + instances) * ROUNDS);
  }

  @Test
  void shortDelay() throws Exception {
    Task put = each -> each.queue().put("element", Duration.ofMillis(10));
    // The put, the move and the take. One lease serves all puts of more than a second.
    assertThat(deliveries(put, each -> each.queue().take()))
        .isEqualTo(new Counts(3 * ROUNDS, ROUNDS, 0));
  }

  @Test
  void failedWatchAffectsOnlyTheConsumersThatAreWaiting() throws Exception {
    var denied = new RejectedException(RejectedException.Reason.PERMISSION_DENIED, "revoked");
    assertThat(last.queue().poll(Duration.ofMillis(50))).isNull();
    last.meter.failWatches(denied);

    var later = repeat(last, 1, each -> each.queue().take());
    cluster.advance(Duration.ofMillis(50));
    assertThat(later).isNotDone();

    last.meter.failWatches(denied);
    assertThat(later)
        .failsWithin(Duration.ofSeconds(1))
        .withThrowableThat()
        .withMessageContaining("revoked");
  }

  @Test
  void shortDelayAllowsOnePercentForDrift() throws Exception {
    var taken = repeat(first, 1, each -> each.queue().take());
    counts();
    first.queue().put("element", Duration.ofMillis(900));
    cluster.advance(Duration.ofMillis(100));
    work.clear();

    // A clock that is 1% fast shows 909 ms when the delay has really elapsed.
    // The event that starts the timer and the response to the put differ by up to a millisecond.
    cluster.advance(Duration.ofMillis(807));
    assertThat(work).doesNotContainKey(Work.REQUESTS);
    cluster.advance(Duration.ofMillis(4));
    assertThat(work).containsKey(Work.REQUESTS);
    taken.join();
  }

  @Test
  void waitingConsumerMovesADelayBehindAWholeBatchThatIsGone() {
    var _ = repeat(last, 1, each -> each.queue().take());
    counts();
    IntStream.range(0, 51).forEach(_ -> first.queue().put("element", Duration.ofMillis(900)));
    counts();
    last.meter.dropEvents();
    cluster.pause(last.client);
    first.context.read(ReadMode.LINEARIZABLE, first.consumer.keys().elements()).kvs().stream()
        .sorted(Comparator.comparingLong(KeyValue::createRevision))
        .limit(50)
        .forEach(
            pair -> first.context.write(DeleteRangeRequest.of(pair.key()), Response.class).await());
    cluster.advance(Duration.ofMillis(900));
    work.clear();

    cluster.resume(last.client);

    assertThat(counts()).isEqualTo(new Counts(1, 2, 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void competingTakesNeedAboutOneWrite(int threads) {
    int takes = 3 * threads * ROUNDS;
    IntStream.range(0, 2 * takes + 50).forEach(i -> first.queue().put("element" + i));
    Map<Instance, DistributedQueue<String>> queues = new HashMap<>();
    all.forEach(instance -> queues.put(instance, instance.queue()));
    inEachClient(threads, instance -> queues.get(instance).take()); // shows the competition
    counts();

    inEachClient(threads, instance -> queues.get(instance).take());

    Counts counts = counts();
    assertThat(counts.writes()).isBetween((long) takes, takes * 11L / 10);
    assertThat(counts).isEqualTo(new Counts(counts.writes(), takes, 0));
  }

  @Test
  void competingTakesOfLargeElementsReadOneAtMost() {
    String large = "x".repeat(100_000);
    IntStream.range(0, 6 * ROUNDS).forEach(_ -> first.queue().put(large));
    counts();
    inEachClient(2, instance -> instance.queue().take());
    // A take may read the head, and then get another element in the response that marks it.
    assertThat(work.get(Work.BYTES)).isLessThan(6L * ROUNDS * large.length() * 5 / 2);
  }

  @Test
  void competingTakesNeedTwoWritesAndNoWatch() throws Exception {
    List<String> elements = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
    elements.forEach(first.queue()::put);
    work.clear();

    List<Future<String>> takes =
        cluster
            .executor(first.client, 20)
            .invokeAll(Collections.nCopies(20, () -> first.queue().take()));

    assertThat(takes.stream().map(Future::resultNow)).containsExactlyInAnyOrderElementsOf(elements);
    assertThat(work).doesNotContainKey(Work.WATCHES);
    assertThat(work.get(Work.REQUESTS)).as("with one read each").isLessThanOrEqualTo(3 * 20 + 1);
  }

  @Test
  void takeReadsOnceBeforeItWaits() throws Exception {
    Future<String> take = cluster.executor(first.client, 1).submit(() -> first.queue().take());
    cluster.advance(Duration.ofSeconds(1));
    assertThat(work).containsEntry(Work.REQUESTS, 1L);

    first.queue().put("late");
    assertThat(take.get()).isEqualTo("late");
  }

  @Test
  void registrationDoesNotReadTheOtherEntries() {
    var map = first.map();
    IntStream.range(0, 100).forEach(i -> map.put("other" + i, "value"));
    work.clear();

    try (var registration = map.register("own", "value")) {
      assertThat(registration.hold()).isNotNull();
      cluster.advance(Duration.ofSeconds(1));
      assertThat(work.get(Work.BYTES)).as("with its own event").isLessThan(500);
    }
  }
}
