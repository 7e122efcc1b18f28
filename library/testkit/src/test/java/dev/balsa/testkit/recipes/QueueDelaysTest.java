package dev.balsa.testkit.recipes;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.queue.QueueConsumer;
import dev.balsa.internal.queue.QueueKeys;
import dev.balsa.internal.queue.QueueRecipe;
import dev.balsa.internal.queue.Queues;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.requests.Requests;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import dev.balsa.testkit.recipes.MeteredBackend.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests delayed elements and the backoff after a failed attempt. */
@CampaignPart("models")
class QueueDelaysTest {
  /** The documented rounding of a short delay, and the time until the leader notices an expiry. */
  private static final Duration LATENESS_MAX = ofSeconds(4);

  /** The allowance for drift, and the requests that move and mark an element. */
  private static final Duration SHORT_LATENESS_MAX = ofMillis(20);

  enum Instance {
    MEMBER,
    CLIENT,
    ETCD_CLIENT;

    Balsa of(TestCluster cluster) {
      return switch (this) {
        case MEMBER -> cluster.member(1);
        case CLIENT -> cluster.client("tenant-1");
        case ETCD_CLIENT -> cluster.etcdClient();
      };
    }
  }

  /** An element of the model, which becomes available between two times. */
  private record Waiting(Duration earliest, Duration latest, int deliveries) {}

  private final TestCluster cluster = SeededClusters.start(1, Seeds.FIRST);

  @AfterEach
  void close() {
    cluster.close();
  }

  static LongStream seeds() {
    return Seeds.take(Effort.choose(2, 6, 300));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void elementsAreNeitherEarlyNorLateNorLost(long seed) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Balsa> instances = List.of(cluster.member(1), cluster.client(), cluster.etcdClient());
    Map<Integer, Waiting> model = new HashMap<>();
    for (int step = 0; step < 200; step++) {
      Balsa balsa = instances.get(random.nextInt(instances.size()));
      DistributedQueue<Integer> queue = balsa.queue("q-7", Integer.class);
      Duration delay = ofMillis(random.nextInt(-2000, 6000) / (random.nextBoolean() ? 1 : 6));
      Duration start = cluster.elapsed();
      switch (random.nextInt(10)) {
        case 0 -> {
          queue.put(step * 100, delay);
          model.put(step * 100, waiting(start, delay, 0));
        }
        case 1 -> {
          int count = random.nextInt(20) == 0 ? 60 : random.nextInt(3);
          int[] elements = IntStream.range(step * 100, step * 100 + count).toArray();
          balsa.runInTransaction(
              tx -> IntStream.of(elements).forEach(each -> queue.within(tx).put(each, delay)));
          IntStream.of(elements).forEach(each -> model.put(each, waiting(start, delay, 0)));
        }
        case 2 -> cluster.advance(delay.abs());
        case 3 -> {
          List<Integer> seen = List.copyOf(queue.asBlockingQueue());
          assertThat(seen).containsAll(overdue(model, start)).doesNotHaveDuplicates();
          seen.forEach(
              each -> assertThat(model.get(each).earliest).isLessThanOrEqualTo(cluster.elapsed()));
        }
        default -> consume(queue, model, random.nextInt(4), delay);
      }
      assertThat(queue.size()).isEqualTo(model.size());
    }
    DistributedQueue<Integer> queue = cluster.member(1).queue("q-7", Integer.class);
    while (!model.isEmpty()) {
      assertThat(model.remove(queue.poll(ofSeconds(64).plus(LATENESS_MAX)))).isNotNull();
    }
    assertThat(queue.poll(LATENESS_MAX)).isNull();
    assertThat(storedKeys()).as("an empty queue stores nothing").isZero();
  }

  private void consume(
      DistributedQueue<Integer> queue, Map<Integer, Waiting> model, int ending, Duration delay)
      throws InterruptedException {
    List<Integer> overdue = overdue(model, cluster.elapsed());
    Delivery<Integer> delivery = queue.receive(Duration.ZERO);
    if (delivery == null) {
      assertThat(overdue).as("overdue elements").isEmpty();
      return;
    }
    Waiting element = model.remove(delivery.value());
    Duration now = cluster.elapsed();
    assertThat(now).isGreaterThanOrEqualTo(element.earliest);
    assertThat(delivery.attempt()).isEqualTo(element.deliveries + 1);
    switch (ending) {
      case 0 -> {
        delivery.redeliverAfter(delay);
        model.put(delivery.value(), waiting(now, delay, delivery.attempt()));
      }
      case 1 -> {
        delivery.close();
        Duration backoff = ofSeconds(1L << Math.min(element.deliveries, 6));
        model.put(delivery.value(), waiting(now, backoff, delivery.attempt()));
      }
      default -> delivery.done();
    }
  }

  private Waiting waiting(Duration start, Duration delay, int deliveries) {
    Duration now = cluster.elapsed();
    return delay.isPositive()
        ? new Waiting(start.plus(delay), now.plus(delay).plus(LATENESS_MAX), deliveries)
        : new Waiting(start, now, deliveries);
  }

  private static List<Integer> overdue(Map<Integer, Waiting> model, Duration now) {
    return model.keySet().stream()
        .filter(each -> model.get(each).latest.compareTo(now) <= 0)
        .toList();
  }

  /** The source of an element with a short delay, and who waits for it. */
  enum Addition {
    PUT,
    PUT_IN_TRANSACTION,
    REDELIVERY,
    PUT_BY_CONSUMER,
    REDELIVERY_BY_CONSUMER
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void waitingConsumerGetsShortDelayOnTime(Instance instance) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    Balsa consumer = instance.of(cluster);
    Balsa other = instance.of(cluster);
    for (int step = 0; step < 40; step++) {
      Addition addition = Addition.values()[step % Addition.values().length];
      Duration delay = Duration.ofNanos(Seeds.below(random, 1_000_000_000) >> random.nextInt(12));
      Balsa producer = addition.name().endsWith("CONSUMER") ? consumer : other;
      DistributedQueue<Integer> queue = producer.queue("q-" + step, Integer.class);
      DistributedQueue<Integer> consumed = consumer.queue("q-" + step, Integer.class);
      boolean isRedelivery = addition.name().startsWith("REDELIVERY");
      if (isRedelivery) {
        queue.put(7);
      }
      Delivery<Integer> first = isRedelivery ? queue.receive() : null;
      CompletableFuture<Delivery<Integer>> waiting = consumer.async(consumed::receive);
      cluster.advance(ofMillis(random.nextInt(50, 3000)));

      Duration called = cluster.elapsed();
      switch (addition) {
        case PUT, PUT_BY_CONSUMER -> queue.put(7, delay);
        case PUT_IN_TRANSACTION -> producer.runInTransaction(tx -> queue.within(tx).put(7, delay));
        case REDELIVERY, REDELIVERY_BY_CONSUMER -> first.redeliverAfter(delay);
      }
      Duration written = cluster.elapsed();
      Delivery<Integer> delivery = waiting.join();

      assertThat(cluster.elapsed())
          .as("%s with %s", addition, delay)
          .isBetween(called.plus(delay), written.plus(delay).plus(SHORT_LATENESS_MAX));
      assertThat(delivery.attempt()).isEqualTo(isRedelivery ? 2 : 1);
      delivery.done();
    }
  }

  @Test
  void shortDelayIsNotEarlyOnFastClock() {
    cluster.setClockRate(1, 1.009);
    DistributedQueue<Integer> queue = cluster.member(1).queue("q", Integer.class);
    var taken = cluster.member(1).async(() -> queue.take() + queue.take());
    cluster.advance(ofSeconds(1));
    // Each put shares the lease of the first, so that only its own write precedes its delay.
    queue.put(0, ofMillis(999));
    Duration called = cluster.elapsed();
    queue.put(1, ofMillis(999));
    taken.join();
    assertThat(cluster.elapsed()).isGreaterThanOrEqualTo(called.plusMillis(999));
  }

  /** Several instances move parts of one group, in the order of their times. */
  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void competingConsumersDeliverEachShortDelayOnceAndOnTime(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    Map<Integer, Duration> due = new HashMap<>();
    Map<Integer, Duration> delivered = new HashMap<>();
    for (Balsa balsa : List.of(cluster.member(1), cluster.client(), cluster.etcdClient())) {
      var _ =
          balsa.async(() -> {
            while (true) {
              Integer element = balsa.queue("q", Integer.class).take();
              delivered.merge(element, cluster.elapsed(), (_, _) -> Duration.ZERO);
            }
          });
    }
    cluster.advance(ofSeconds(1));
    DistributedQueue<Integer> queue = cluster.client().queue("q", Integer.class);
    for (int i = 0; i < 100; i++) {
      Duration delay = ofMillis(random.nextInt(1, 1000));
      due.put(i, cluster.elapsed().plus(delay));
      queue.put(i, delay);
      cluster.advance(ofMillis(random.nextInt(30)));
    }
    cluster.advance(LATENESS_MAX);

    assertThat(delivered).containsOnlyKeys(due.keySet());
    due.forEach((element, time) ->
        assertThat(delivered.get(element)).isBetween(time, time.plusMillis(200)));
    assertThat(storedKeys()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"CLIENT", "ETCD_CLIENT"})
  void waitingConsumerGetsElementWhoseDelayElapsesBeforeItsWrite(Instance instance) {
    Balsa consumer = instance.of(cluster);
    Balsa producer = instance.of(cluster);
    var taken = consumer.async(consumer.queue("q", String.class)::take);
    producer.runInTransaction(tx -> {
      producer.queue("q", String.class).within(tx).put("late", ofSeconds(1));
      cluster.advance(LATENESS_MAX);
    });
    assertThat(taken).succeedsWithin(ofSeconds(1));
  }

  /** Pauses a consumer at each moment of its release, so that it gets the response late. */
  @ParameterizedTest
  @EnumSource(names = {"CLIENT", "ETCD_CLIENT"})
  void deliveryIsNotHeldOnceAnotherConsumerHasItsElement(Instance instance)
      throws InterruptedException {
    Balsa consumer = instance.of(cluster);
    Balsa other = instance.of(cluster);
    List<Consumer<Delivery<String>>> releases =
        List.of(
            Delivery::close,
            job -> job.redeliverAfter(ofMillis(1)),
            job -> job.redeliverAfter(Duration.ZERO));
    for (Consumer<Delivery<String>> release : releases) {
      boolean hasResponse = false;
      for (int millis = 0; !hasResponse; millis++) {
        consumer.queue("q", String.class).put("job");
        Delivery<String> first = consumer.queue("q", String.class).receive();
        var released = consumer.async(Executors.callable(() -> release.accept(first)));
        cluster.advance(ofMillis(millis));
        hasResponse = released.isDone();
        cluster.pause(consumer);
        DistributedQueue<String> queue = other.queue("q", String.class);
        Delivery<String> second = queue.receive(LATENESS_MAX);
        assertThat(second != null && first.isHeld()).as("two holders at %d ms", millis).isFalse();
        cluster.resume(consumer);
        (second != null ? second : queue.receive()).done();
        // The consumer must renew its lease before the next pause.
        cluster.advance(LATENESS_MAX);
        assertThat(released).isDone();
      }
    }
  }

  private long storedKeys() {
    return ((EmbeddedMember) cluster.member(1))
        .store()
        .range(RangeRequest.prefix(Bytes.utf8("/queue/")).counting())
        .count();
  }

  @ParameterizedTest
  @EnumSource
  void failingElementDoesNotBlockOthers(Instance instance) throws InterruptedException {
    DistributedQueue<String> queue = instance.of(cluster).queue("q", String.class);
    List.of("bad", "good").forEach(queue::put);
    List<String> attempts = new ArrayList<>();
    while (attempts.size() < 4) {
      try (Delivery<String> job = queue.receive()) {
        attempts.add(job.value() + job.attempt());
        if (job.value().equals("good")) {
          job.done();
        }
      }
    }
    assertThat(attempts).containsExactly("bad1", "good1", "bad2", "bad3");
  }

  @ParameterizedTest
  @EnumSource
  void dueElementsJoinTailInOrder(Instance instance) throws InterruptedException {
    DistributedQueue<Integer> queue = instance.of(cluster).queue("q", Integer.class);
    for (int i = 1; i <= 120; i++) {
      queue.put(i, ofSeconds(i <= 110 ? 5 : 15));
    }
    queue.put(0);
    cluster.advance(ofSeconds(20));
    for (int i = 0; i <= 120; i++) {
      assertThat(queue.poll(Duration.ZERO)).isEqualTo(i);
    }
  }

  @Test
  void clearRemovesDelayedElementsAndFailedTransactionAddsNone() throws InterruptedException {
    Balsa balsa = cluster.member(1);
    DistributedQueue<String> queue = balsa.queue("q", String.class);
    queue.put("cleared", ofSeconds(5));
    queue.clear();
    assertThatThrownBy(() ->
            balsa.runInTransaction(tx -> {
              queue.within(tx).put("aborted", ofSeconds(5));
              assertThat(queue.within(tx).size()).isOne();
              throw new ArithmeticException();
            }))
        .isInstanceOf(ArithmeticException.class);
    assertThat(storedKeys()).isZero();
    queue.put("kept", ofSeconds(5));
    assertThat(queue.take()).isEqualTo("kept");
    assertThat(queue.poll(ofSeconds(10))).isNull();
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void largestElementThatCanBeDelayedIsDelivered(Instance instance) throws InterruptedException {
    DistributedQueue<byte[]> queue = instance.of(cluster).queue("q", Codec.bytes());
    int size = (3 << 19) - 512;
    for (int step = 256; step > 0; step /= 2) {
      try {
        queue.put(new byte[size + step], ofSeconds(1));
      } catch (RejectedException rejected) {
        assertThat(rejected.reason()).isEqualTo(RejectedException.Reason.TOO_LARGE);
        continue;
      }
      size += step;
      assertThat(queue.take()).hasSize(size);
    }
    assertThat(size).as("the search has found the limit").isBetween((3 << 19) - 511, (3 << 19) - 2);
  }

  @Test
  @FaultsTest
  void longQueueOnEtcdKeepsItsOrderWhileOthersUseIt() throws InterruptedException {
    DistributedQueue<Integer> own = cluster.etcdClient().queue("q", Integer.class);
    DistributedQueue<Integer> other = cluster.member(1).queue("q", Integer.class);
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    int added = 0;
    int taken = 0;
    for (int length : List.of(400, 300, 0, 270, 0)) {
      while (added - taken != length) {
        DistributedQueue<Integer> queue = random.nextBoolean() ? own : other;
        for (int run = 1 << random.nextInt(8); run > 0 && added - taken != length; run--) {
          if (added - taken < length) {
            queue.put(added++);
          } else {
            assertThat(queue.poll(Duration.ZERO)).isEqualTo(taken++);
          }
        }
      }
    }
    assertThat(own.poll(Duration.ZERO)).isNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"CLIENT", "ETCD_CLIENT"})
  @FaultsTest
  void workOfConsumerDoesNotGrowWithDelayedElements(Instance instance) throws Exception {
    Map<Work, Long> work = new EnumMap<>(Work.class);
    var meter =
        new MeteredBackend(
            ((RemoteBalsa) instance.of(cluster)).backend(),
            ((EmbeddedMember) cluster.member(1)).store(),
            work);
    Requests requests = new Requests(meter.backend);
    var context = new RecipeContext(requests, new SharedLease(requests, null, 600), "client");
    var consumer = new QueueConsumer(context, new Queues(), new QueueKeys(Bytes.utf8("/queue/q/")));
    DistributedQueue<String> queue = new QueueRecipe<>(requests, consumer, Codec.utf8());
    IntFunction<Duration> delay = i -> ofHours(1 + i % 5);
    List<Map<Work, Long>> costs = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      queue.put("element");
      work.clear();
      Delivery<String> delivery = queue.receive();
      costs.add(new EnumMap<>(work));
      delivery.redeliverAfter(delay.apply(i));
    }
    assertThat(costs.getLast()).isEqualTo(costs.get(1));
    RangeRequest skipped = RangeRequest.prefix(consumer.keys().taken()).counting();
    assertThat(requests.range(skipped).await().count()).as("keys that a take skips").isZero();
  }

  @ParameterizedTest
  @EnumSource
  void elementThatIsTooLargeToMoveWaitsInPlace(Instance instance) throws InterruptedException {
    DistributedQueue<byte[]> queue = instance.of(cluster).queue("q", Codec.bytes());
    byte[] large = new byte[(3 << 19) - 256];
    queue.put(large);
    queue.put(new byte[1]);
    queue.receive().close();
    assertThat(queue.take().length).isOne();
    queue.receive().redeliverAfter(ofSeconds(20));
    assertThat(queue.receive(ofSeconds(19))).isNull();
    try (Delivery<byte[]> third = queue.receive(LATENESS_MAX.plusSeconds(1))) {
      assertThat(third.attempt()).isEqualTo(3);
      assertThat(third.value().length).isEqualTo(large.length);
      third.done();
    }
    assertThat(storedKeys()).isZero();
  }
}
