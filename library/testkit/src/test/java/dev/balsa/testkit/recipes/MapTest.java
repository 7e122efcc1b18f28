package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.MapPage;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of time to live, listeners and the near cache. */
@BalsaTest
class MapTest {
  private final List<MapChange<String, Integer>> heard = new ArrayList<>();

  private static DistributedMap<String, Integer> map(TestCluster cluster, int member) {
    return cluster.member(member).map("m", Integer.class);
  }

  private static void compact(TestCluster cluster, long revision) {
    LockFaultsTest.write(cluster, new CompactionRequest(revision));
  }

  @Test
  void entryExpiresUnlessOverwrittenWithoutTtl(TestCluster cluster) {
    DistributedMap<String, Integer> map = map(cluster, cluster.leader());
    cluster
        .member(1)
        .transaction(tx -> {
          map(cluster, 1).within(tx).put("a", 1, ofSeconds(5));
          return true;
        });
    map.put("b", 2, ofSeconds(5));
    map.put("c", 3, ofSeconds(5));
    map.put("c", 4);
    map.listen(heard::add);
    cluster.advance(ofSeconds(5));
    assertThat(map.size()).isEqualTo(3);
    cluster.advance(ofSeconds(2));
    assertThat(map.all()).isEqualTo(Map.of("c", 4));
    assertThat(heard).hasSize(2).hasOnlyElementsOfType(MapChange.Remove.class);
    assertThatThrownBy(() -> map.put("a", 1, Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void putIfAbsentKeepsTimeToLiveOfExistingEntry(TestCluster cluster) {
    DistributedMap<String, Integer> map = map(cluster, cluster.leader());
    assertThat(map.putIfAbsent("a", 1, ofSeconds(2))).isNull();
    assertThat(map.putIfAbsent("a", 2, ofMinutes(1))).isEqualTo(1);
    cluster.advance(ofSeconds(5));
    assertThat(map.containsKey("a")).isFalse();
  }

  @Test
  void pagesShareOneRevisionToListenFrom(TestCluster cluster) {
    DistributedMap<String, Integer> map = map(cluster, 1);
    map.putAll(Map.of("a", 0, "eu/a", 1, "eu/b", 2, "eu/c", 3, "us/a", 4));
    MapPage<String, Integer> first = map.pageWithPrefix("eu/", 2);
    map.remove("eu/c");
    MapPage<String, Integer> second = first.next();
    assertThat(first.entries()).containsExactly(Map.entry("eu/a", 1), Map.entry("eu/b", 2));
    assertThat(second.entries()).containsExactly(Map.entry("eu/c", 3));
    assertThat(second.hasNext()).isFalse();
    assertThat(map.pageAfter("eu/b", 9).entries()).containsOnlyKeys("us/a");
    map.listen(second.revision(), heard::add);
    cluster.advance(ofSeconds(1));
    assertThat(heard).containsExactly(new MapChange.Remove<>(3, "eu/c", 3));
  }

  @Test
  void putAllIsAtomicAndViewIteratesOverSeveralPages(TestCluster cluster) {
    DistributedMap<String, Integer> map = map(cluster, 1);
    Map<String, Integer> entries = new TreeMap<>();
    IntStream.range(0, 129).forEach(i -> entries.put("k" + i, i));
    assertThatThrownBy(() -> map.putAll(entries)).isInstanceOf(RejectedException.class);
    assertThat(map.size()).isZero();
    entries.remove("k0");
    map.putAll(entries);
    assertThat(map.asMap().values()).containsExactlyElementsOf(entries.values());
    assertThat(map.remove("k1", 2)).isFalse();
    assertThat(map.remove("k1", 1)).isTrue();
  }

  @Test
  void putsWithinOneSecondShareLease(TestCluster cluster) {
    int member = cluster.leader();
    for (int i = 0; i < 50; i++) {
      map(cluster, member).put("hot", i, ofMinutes(60));
    }
    assertThat(((EmbeddedMember) cluster.member(member)).store().view().leases().size())
        .isEqualTo(1);
  }

  /** etcd checks every key of a lease on each put, so its leases must stay small. */
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2"})
  @FaultsTest
  void leaseHasFewerKeysOnEtcd(boolean isEtcd, int leases, TestCluster cluster) {
    var map = (isEtcd ? cluster.etcdClient() : cluster.client()).map("m", Integer.class);
    map.put("first", 0, ofMinutes(600));
    for (int i = 0; i <= 500; i++) {
      map.put("k" + i % 10, i, ofMinutes(600));
    }
    // A client of etcd also has a lease for its epoch.
    assertThat(((EmbeddedMember) cluster.member(cluster.leader())).store().view().leases().all())
        .filteredOn(lease -> lease.ttlSeconds() >= ofMinutes(600).toSeconds())
        .hasSize(leases);
  }

  @Test
  void listenerResumesAfterRestart(TestCluster cluster) {
    map(cluster, 2).put("a", 1);
    map(cluster, 1).listen(heard::add);
    map(cluster, 2).put("a", 2);
    cluster.advance(ofSeconds(1));
    cluster.kill(1);
    map(cluster, 2).remove("a");
    cluster.start(1);
    Subscription resumed = map(cluster, 1).listen(heard.getLast().revision(), heard::add);
    cluster.advance(ofSeconds(3));
    resumed.close();
    map(cluster, 1).put("late", 3);
    cluster.advance(ofSeconds(1));
    assertThat(heard)
        .containsExactly(new MapChange.Put<>(3, "a", 2, 1), new MapChange.Remove<>(4, "a", 2));
  }

  @Test
  void compactedChangesArriveAsGap(TestCluster cluster) {
    map(cluster, 1).put("a", 1);
    map(cluster, 1).remove("a");
    compact(cluster, 3);
    for (long after = 1; after <= 3; after++) {
      map(cluster, 1).listen(after, heard::add);
    }
    map(cluster, 1).put("b", 2);
    cluster.advance(ofSeconds(1));
    var gap = new MapChange.Gap<String, Integer>(3);
    var put = new MapChange.Put<>(4, "b", 2, null);
    assertThat(heard).containsExactly(gap, gap, put, put, put);
  }

  @Test
  void idleMapHasNoGap(TestCluster cluster) {
    map(cluster, 1).listen(heard::add);
    cluster.member(1).counter("other").add(1);
    cluster.member(1).counter("other").add(1);
    compact(cluster, 3);
    map(cluster, 1).put("a", 1);
    cluster.advance(ofSeconds(1));
    assertThat(heard).containsExactly(new MapChange.Put<>(4, "a", 1, null));
  }

  @Test
  void slowListenerContinuesUntilCompaction(TestCluster cluster) {
    // Two of these changes fill the listener's buffer, which pauses its watch.
    var large = cluster.member(1).map("m", Codec.utf8(), Codec.bytes());
    List<MapChange<String, byte[]>> changes = new ArrayList<>();
    large.listen(change -> {
      changes.add(change);
      cluster.advance(ofSeconds(1));
    });
    IntStream.range(0, 8).forEach(i -> large.put("a", new byte[100_000]));
    cluster.advance(ofSeconds(9));
    assertThat(changes).hasSize(8).hasOnlyElementsOfType(MapChange.Put.class);
    IntStream.range(0, 8).forEach(i -> large.put("a", new byte[100_000]));
    compact(cluster, 17);
    cluster.advance(ofSeconds(9));
    assertThat(changes.getLast()).isEqualTo(new MapChange.Gap<>(17));
  }

  @Test
  void listenerSurvivesExceptionsAndUnreadableValues(TestCluster cluster) {
    map(cluster, 1)
        .listen(change -> {
          heard.add(change);
          if (heard.size() == 1) {
            throw new ArithmeticException("thrown by the test");
          }
        });
    cluster.member(1).map("m", String.class).put("a", "no number");
    map(cluster, 1).put("b", 1);
    cluster.advance(ofSeconds(1));
    assertThat(heard)
        .containsExactly(
            new MapChange.Gap<>(2), new MapChange.Gap<>(2), new MapChange.Put<>(3, "b", 1, null));
  }

  @Test
  void nearMapDecodesEachRevisionOnceWithoutBlocking(TestCluster cluster) {
    var near = cluster.member(1).map("m", String.class).near(ofSeconds(1));
    near.put("a", "one");
    String first = near.get("a");
    Duration before = cluster.elapsed();
    assertThat(near.get("a")).isSameAs(first);
    assertThat(cluster.elapsed()).isEqualTo(before);
    near.put("a", "two");
    assertThat(near.get("a")).isEqualTo("two");
  }

  @Test
  void closeWaitsForAsynchronousWrites(TestCluster cluster) {
    Balsa client = cluster.client();
    var write = client.map("m", Integer.class).putAsync("a", 1);
    client.close();
    assertThat(map(cluster, 1).get("a")).isEqualTo(1);
    assertThat(write).isCompleted();
  }

  @Test
  void listenIsRejectedInTransactionBody(TestCluster cluster) {
    assertThatThrownBy(
            () -> cluster.member(1).transaction(tx -> map(cluster, 1).listen(heard::add)))
        .hasMessageContaining("not part of a transaction");
  }

  @Test
  void structuresNameTheirKeysAndAcceptPrimitiveTypes(TestCluster cluster) {
    var set = cluster.member(1).set("s", long.class);
    set.add(7L);
    assertThat(cluster.member(1).set("s", Long.class).contains(7L)).isTrue();
    assertThat(set.toString()).isEqualTo("set /set/s/");
    assertThat(map(cluster, 1).toString()).isEqualTo("map m/");
  }
}
