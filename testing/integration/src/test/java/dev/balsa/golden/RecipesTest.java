package dev.balsa.golden;

import static dev.balsa.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.balsa.Balsa;
import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testkit.TestCluster;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The keys and values of the recipes. Clients with different versions of the library share them,
 * whatever the level of the cluster, so only the first level has these files.
 */
final class RecipesTest {
  private static final GoldenFile GOLDEN = new GoldenFile(ClusterLevel.FIRST, "recipes");
  private static final GoldenFile PARTITIONS = new GoldenFile(ClusterLevel.FIRST, "partitions");
  private static final GoldenFile MOVING_PARTITIONS =
      new GoldenFile(ClusterLevel.FIRST, "moving-partitions");
  private static final GoldenFile SHORT_DELAYS = new GoldenFile(ClusterLevel.FIRST, "short-delays");
  private static final GoldenFile MOVED_REGISTRATION =
      new GoldenFile(ClusterLevel.FIRST, "moved-registration");
  private static final GoldenFile EXPIRING_COUNTER =
      new GoldenFile(ClusterLevel.FIRST, "expiring-counter");
  private static final Pattern SIGNATURE = Pattern.compile("(\\p{XDigit}+) worker (\\d)");
  private static final String LEASED = " [leased]";

  /** Replaces the random ID of a lease. */
  private static final long LEASE = 0x1ea5e;

  /** A name with each character that is escaped in some key. */
  private static final String NAME = "a/b:%é";

  @Test
  void writesTheRecordedKeysAndValues() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.member(1);
      balsa.barrier(NAME, 1).await();
      balsa.value(NAME, String.class).set("text");
      balsa.map(NAME, Long.class).put("k/1", 1L);
      balsa.map(NAME, Long.class).put("expiring", 2L, Duration.ofHours(1));
      balsa.deque(NAME, Long.class).addLast(2L);
      balsa.deque(NAME, Long.class).addFirst(1L);
      balsa.counter(NAME).add(-3);
      balsa.ids(NAME).next();
      balsa.set(NAME, String.class).add("x/y");
      balsa.latch(NAME, 3).countDown();
      for (long element = 1; element <= 3; element++) {
        balsa.queue(NAME, Long.class).put(element);
      }
      balsa.queue(NAME, Long.class).receive().redeliverAfter(Duration.ofHours(1));
      balsa.queue(NAME, Long.class).receive();
      balsa.queue("retried", Long.class).put(4L);
      balsa.queue("retried", Long.class).receive().close();
      cluster.advance(Duration.ofSeconds(5));
      balsa.queue("retried", Long.class).receive().redeliverAfter(Duration.ZERO);
      assertThat(balsa.queue("retried", Long.class).asBlockingQueue()).hasSize(1);
      balsa.lock(NAME).acquire();
      balsa.etcdLock("/of/etcd").acquire();
      balsa.readWriteLock("read").readLock().acquire();
      balsa.readWriteLock("write").writeLock().acquire();
      balsa.semaphore(NAME, 5).acquire(2);
      balsa.election(NAME).campaign("candidate").waitUntilLeader();
      var _ = balsa.async(() -> balsa.barrier("waiting", 2).await());
      cluster.advance(Duration.ofSeconds(1));

      GOLDEN.assertContainsExactly(pairs(balsa));
    }
  }

  @Test
  void readsTheRecordedKeysAndValues() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      load(GOLDEN, cluster);
      Balsa balsa = cluster.client();
      assertThat(balsa.value(NAME, String.class).get()).isEqualTo("text");
      assertThat(balsa.map(NAME, Long.class).all()).isEqualTo(Map.of("k/1", 1L, "expiring", 2L));
      assertThat(balsa.deque(NAME, Long.class).all()).containsExactly(1L, 2L);
      assertThat(balsa.counter(NAME).get()).isEqualTo(-3);
      assertThat(balsa.ids(NAME).next()).isGreaterThan(balsa.ids("new").next());
      assertThat(balsa.set(NAME, String.class).all()).containsExactly("x/y");
      assertThat(balsa.latch(NAME, 3).count()).isEqualTo(2);
      assertThat(balsa.queue(NAME, Long.class).take()).isEqualTo(3);
      assertThat(balsa.queue(NAME, Long.class).size()).isEqualTo(2);
      assertThat(balsa.queue("retried", Long.class).receive().attempt()).isEqualTo(2);
      assertThat(balsa.lock(NAME).tryLock()).isFalse();
      assertThat(balsa.etcdLock("/of/etcd").tryLock()).isFalse();
      assertThat(balsa.readWriteLock("read").writeLock().tryLock()).isFalse();
      assertThat(balsa.readWriteLock("read").readLock().tryLock()).isTrue();
      assertThat(balsa.readWriteLock("write").readLock().tryLock()).isFalse();
      assertThat(balsa.semaphore(NAME, 5).available()).isEqualTo(3);
      assertThat(balsa.election(NAME).leader()).contains("candidate");
      assertThat(balsa.barrier(NAME, 1).await()).isEqualTo(2);
    }
  }

  @Test
  void namespacesHaveTheRecordedPrefixes() throws IOException {
    new GoldenFile(ClusterLevel.FIRST, "namespaces")
        .assertContainsExactly(
            new TreeMap<>(
                Map.of(
                    "key of a value", KeyLayout.inNamespace(NAME, KeyLayout.value("v")),
                    "key of a lock", KeyLayout.inNamespace(NAME, KeyLayout.lock("l")))));
  }

  @Test
  void writesTheRecordedRegistrationAndCandidateForEtcd() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.member(1);
      balsa.map(NAME, Long.class).register("registered", 1L);
      balsa.etcdElection("/of/etcd").campaign("candidate").waitUntilLeader();
      new GoldenFile(ClusterLevel.FIRST, "registration-and-etcd-election")
          .assertContainsExactly(pairs(balsa));
    }
  }

  @Test
  void writesTheRecordedPartitions() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.member(1);
      join(balsa, 2, "worker 1", Duration.ZERO);
      cluster.advance(Duration.ofSeconds(1));
      PARTITIONS.assertContainsExactly(pairs(balsa));
    }
  }

  /** The third instance has left, but keeps its partitions until its work has stopped. */
  @Test
  void writesTheRecordedMovingPartitions() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.member(1);
      for (String value : List.of("worker 1", "worker 2")) {
        join(balsa, 6, value, Duration.ZERO);
        cluster.advance(Duration.ofSeconds(1));
      }
      Subscription third = join(balsa, 6, "worker 3", Duration.ofMinutes(1));
      cluster.advance(Duration.ofSeconds(1));
      third.close();
      MOVING_PARTITIONS.assertContainsExactly(pairs(balsa));
    }
  }

  @Test
  void joinsTheRecordedMovingPartitions() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      load(MOVING_PARTITIONS, cluster);
      Balsa balsa = cluster.client();
      assertThatIllegalStateException()
          .isThrownBy(() -> join(balsa, 7, "new", Duration.ZERO))
          .withMessageContaining("has 6 partitions, not 7");

      join(balsa, 6, "new", Duration.ZERO);
      cluster.advance(Duration.ofSeconds(1));
      assertThat(owners(balsa))
          .containsExactly("worker 1", "worker 1", "worker 3", "worker 2", "worker 2", "worker 3");

      // The recorded instances have their shares, so they leave this partition to the new one.
      Bytes released = KeyLayout.concat(KeyLayout.partitions(NAME), utf8("6/owner/2"));
      propose(List.of(DeleteRangeRequest.of(released)), cluster);
      assertThat(owners(balsa))
          .containsExactly("worker 1", "worker 1", "new", "worker 2", "worker 2", "worker 3");

      endLease(cluster);
      assertThat(owners(balsa)).containsOnly("new");
    }
  }

  private static Subscription join(Balsa balsa, int size, String value, Duration stopTime) {
    PartitionTask task =
        (_, _) -> {
          try {
            balsa.sleep(Duration.ofDays(1));
          } catch (InterruptedException mustStop) {
            balsa.sleep(stopTime);
          }
        };
    return balsa.partitions(NAME, size).join(value, task);
  }

  private static List<String> owners(Balsa balsa) {
    PartitionGroup group = balsa.partitions(NAME, 6);
    return IntStream.range(0, 6).mapToObj(each -> group.owner(each).orElse("none")).toList();
  }

  /** Each queue has one element, in the state that its name describes. */
  @Test
  void writesTheRecordedShortDelays() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.member(1);
      cluster.leader();
      var waiting = balsa.async(balsa.queue("delivered", Long.class)::receive);
      cluster.advance(Duration.ofMillis(100));
      balsa.queue("delivered", Long.class).put(1L, Duration.ofMillis(50));
      waiting.join();
      balsa.queue("retried", Long.class).put(2L);
      balsa.queue("retried", Long.class).receive().redeliverAfter(Duration.ofMillis(750));
      balsa.queue("delayed", Long.class).put(3L, Duration.ofMillis(500));
      SHORT_DELAYS.assertContainsExactly(pairs(balsa));
    }
  }

  @Test
  void readsTheRecordedShortDelays() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      load(SHORT_DELAYS, cluster);
      Balsa balsa = cluster.client();
      List<String> names = List.of("delivered", "retried", "delayed");
      assertThat(names).map(name -> balsa.queue(name, Long.class).size()).containsOnly(1L);
      assertThat(balsa.queue("delivered", Long.class).poll(Duration.ZERO)).isNull();

      endLease(cluster);
      List<String> received = new ArrayList<>();
      for (String name : names) {
        Delivery<Long> delivery = balsa.queue(name, Long.class).receive();
        received.add(delivery.value() + " in attempt " + delivery.attempt());
        delivery.done();
      }
      // The version of the first key counted its open delivery, but a sample has no version.
      assertThat(received).containsExactly("1 in attempt 1", "2 in attempt 2", "3 in attempt 1");
      assertThat(names).map(name -> balsa.queue(name, Long.class).size()).containsOnly(0L);
    }
  }

  /** The entry is written again with the next lease, and is never deleted. */
  @Test
  void writesTheRecordedMovedRegistration() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.client();
      balsa.map(NAME, Long.class).register("moved", 1L);
      KeyValue before = all(cluster.member(1)).getFirst();
      cluster.kill(1);
      cluster.advance(Duration.ofSeconds(11));
      cluster.start(1);
      cluster.advance(Duration.ofSeconds(8));

      KeyValue after = all(cluster.member(1)).getFirst();
      assertThat(after.createRevision()).isEqualTo(before.createRevision());
      assertThat(after.lease()).isNotEqualTo(before.lease());
      MOVED_REGISTRATION.assertContainsExactly(pairs(cluster.member(1)));
    }
  }

  @Test
  void waitsForTheRecordedMovedRegistration() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      load(MOVED_REGISTRATION, cluster);
      load(MOVED_REGISTRATION, cluster); // A moved entry has been written after its creation.
      var map = cluster.client().map(NAME, Long.class);
      Registration<Long> next = map.register("moved", 2L);
      cluster.advance(Duration.ofSeconds(1));
      assertThat(map.all()).isEqualTo(Map.of("moved", 1L));

      endLease(cluster);
      assertThat(map.all()).isEqualTo(Map.of("moved", 2L));
      next.close();
    }
  }

  @Test
  void writesTheRecordedExpiringCounter() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      cluster.member(1).counter(NAME).addAndGet(3, Duration.ofHours(1));
      EXPIRING_COUNTER.assertContainsExactly(pairs(cluster.member(1)));
    }
  }

  @Test
  void readsTheRecordedExpiringCounter() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      load(EXPIRING_COUNTER, cluster);
      var counter = cluster.client().counter(NAME);
      assertThat(counter.addAndGet(1, Duration.ofHours(1))).isEqualTo(4);
      endLease(cluster);
      assertThat(counter.get()).isZero();
    }
  }

  @Test
  void everyRecipeHasASample() throws Exception {
    Set<String> keys = new TreeSet<>(GOLDEN.read().keySet());
    keys.addAll(PARTITIONS.read().keySet());
    for (Method layout : KeyLayout.class.getMethods()) {
      if (layout.getReturnType() == Bytes.class
          && List.of(layout.getParameterTypes()).equals(List.of(String.class))) {
        String name =
            switch (layout.getName()) {
              case "readWriteLock" -> "read";
              case "etcdRecipe" -> "/of/etcd";
              default -> NAME;
            };
        String prefix = ((Bytes) layout.invoke(null, name)).utf8();
        assertThat(keys).as(layout.getName()).anyMatch(key -> key.startsWith(prefix));
      }
    }
  }

  private static List<KeyValue> all(Balsa member) {
    RangeRequest everything = RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END);
    return ((EmbeddedMember) member).store().range(everything).kvs();
  }

  private static Map<String, Bytes> pairs(Balsa balsa) {
    Map<String, Bytes> pairs = new TreeMap<>();
    for (KeyValue pair : all(balsa)) {
      pairs.put(
          normalize(pair.key(), pair) + (pair.lease() == 0 ? "" : LEASED),
          utf8(normalize(pair.value(), pair)));
    }
    return pairs;
  }

  /** Replaces what depends on the run: IDs, a counter, a time and a revision. */
  private static String normalize(Bytes bytes, KeyValue pair) {
    Matcher signature = SIGNATURE.matcher(pair.value().utf8());
    String named =
        signature.matches()
            ? bytes.utf8().replace(signature.group(1), signature.group(2) + "d")
            : bytes.utf8();
    String text =
        named
            .replaceFirst("7fba15\\p{XDigit}{10}", Long.toHexString(LEASE))
            .replaceFirst("^\\d{4}-.*Z$", "2000-01-01T00:00:00.000Z");
    return pair.lease() == 0
        ? text.replaceFirst("^(1 1):\\d+$", "$1:1")
        : text.replace(Long.toHexString(pair.lease()), Long.toHexString(LEASE))
            .replaceFirst("(1ea5e)\\.[1-9]\\d*", "$1.1");
  }

  private static void load(GoldenFile file, TestCluster cluster) throws IOException {
    cluster.leader();
    List<Request> requests = new ArrayList<>(List.of(new LeaseGrantRequest(LEASE, 3600)));
    file.read()
        .forEach((key, value) ->
            requests.add(
                PutRequest.of(utf8(key.replace(LEASED, "")), value)
                    .withLease(key.endsWith(LEASED) ? LEASE : 0)));
    propose(requests, cluster);
  }

  /** Ends the lease of the loaded keys, as if their process had died or their time had elapsed. */
  private static void endLease(TestCluster cluster) {
    propose(List.of(new LeaseRevokeRequest(LEASE)), cluster);
  }

  private static void propose(List<Request> requests, TestCluster cluster) {
    EmbeddedMember member = (EmbeddedMember) cluster.member(1);
    for (Request request : requests) {
      var _ = member.raftNode().propose(Commands.encode(request, Script.LIMITS));
    }
    cluster.advance(Duration.ofSeconds(1));
  }
}
