package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.data.IdBlocks;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.IdGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

@BalsaTest
class StructuresTest {
  @Test
  void counterAddsAndRejectsOverflow(TestCluster cluster) {
    DistributedCounter hits = cluster.member(1).counter("hits");
    assertThat(hits.get()).isZero();
    assertThat(hits.addAndGet(3)).isEqualTo(3);
    assertThat(hits.compareAndSet(2, 9)).isFalse();
    assertThat(hits.compareAndSet(3, 9)).isTrue();
    assertThat(cluster.member(2).counter("hits").get()).isEqualTo(9);
    hits.set(Long.MAX_VALUE);
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> hits.add(1))
        .withMessageStartingWith("value is not an integer")
        .withStackTraceContaining("counterAddsAndRejectsOverflow");
    hits.set(-1);
    assertThat(hits.addAndGetAsync(1).join()).isZero();
    assertThat(hits.compareAndSet(0, 5)).isTrue();
    assertThat(cluster.member(1).counter("new").compareAndSet(0, 7)).isTrue();
  }

  @Test
  void kindsWithOneNameAreIndependentAndCanBeDeleted(TestCluster cluster) {
    Balsa balsa = cluster.member(1);
    String name = "order:42/ann@example.com";
    balsa.value(name, String.class).set("text");
    assertThat(balsa.counter(name).addAndGet(7)).isEqualTo(7);
    assertThat(balsa.ids(name).next()).isEqualTo(1);
    balsa.map(name, Long.class).put("a", 1L);
    assertThat(balsa.set(name, String.class).add("a")).isTrue();
    balsa.deque(name, Long.class).addFirst(1L);

    List<Runnable> clears =
        List.of(
            balsa.value(name, String.class)::clear,
            balsa.counter(name)::clear,
            balsa.ids(name)::clear,
            balsa.map(name, Long.class)::clear,
            balsa.set(name, String.class)::clear,
            balsa.deque(name, Long.class)::clear);
    RangeRequest all = RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END);
    int remaining = clears.size();
    for (Runnable clear : clears) {
      clear.run();
      assertThat(((EmbeddedMember) balsa).store().range(all).kvs()).hasSize(--remaining);
    }
  }

  @Test
  void dequeGrowsAtBothEnds(TestCluster cluster) {
    DistributedDeque<Integer> deque = cluster.member(1).deque("d", Integer.class);
    deque.addFirst(2);
    deque.addLast(3);
    deque.addFirst(1);
    deque.addFirst(0);
    assertThat(deque.all()).containsExactly(0, 1, 2, 3);
    assertThat(List.of(deque.pollLast(), deque.pollLast(), deque.pollFirst()))
        .containsExactly(3, 2, 0);
  }

  @Test
  void rejectsNullEvenIfCodecAcceptsIt(TestCluster cluster) {
    Balsa balsa = cluster.member(1);
    Codec<String> lenient = Codec.of(text -> new byte[0], bytes -> "");
    DistributedMap<String, String> map = balsa.map("m", lenient, lenient);
    List<ThrowingCallable> calls =
        List.of(
            () -> balsa.counter(null),
            () -> balsa.value("v", (Codec<String>) null),
            () -> balsa.value("v", lenient).compareAndSet("", null),
            () -> balsa.deque("d", lenient).addFirst(null),
            () -> map.get(null),
            () -> map.put("a", null),
            () -> map.put("a", "b", null),
            () -> map.remove("a", null),
            () -> map.replace("a", null, "b"),
            () -> map.listen(null),
            () -> map.within(null));
    calls.forEach(call -> assertThatNullPointerException().isThrownBy(call));
  }

  @Test
  void idsAreAllocatedInBlocks(TestCluster cluster) {
    IdGenerator one = cluster.member(1).ids("orders");
    IdGenerator two = cluster.member(2).ids("orders");
    assertThat(one.next()).isEqualTo(1);
    assertThat(two.next()).isEqualTo(1 + IdBlocks.BLOCK);
    for (int id = 2; id <= IdBlocks.BLOCK; id++) {
      assertThat(one.next()).isEqualTo(id);
    }
    assertThat(one.next()).isEqualTo(1 + 2 * IdBlocks.BLOCK);
  }

  @Test
  void setsHoldEachElementOnce(TestCluster cluster) {
    DistributedSet<String> colors = cluster.member(1).set("colors", String.class);
    assertThat(colors.add("red")).isTrue();
    assertThat(colors.add("red")).isFalse();
    assertThat(colors.add("blue")).isTrue();
    assertThat(cluster.member(2).set("colors", String.class).all()).containsExactly("blue", "red");
    assertThat(colors.remove("red")).isTrue();
    assertThat(colors.contains("red")).isFalse();
  }

  @Test
  void transactionSeesOwnWritesAndIsAtomic(TestCluster cluster) {
    BalsaMember member = cluster.member(1);
    DistributedMap<String, Integer> stock = member.map("stock", Integer.class);
    DistributedDeque<String> orders = member.deque("orders", String.class);
    stock.put("nail", 10);
    stock.put("old", 1);
    int left =
        member.transaction(tx -> {
          orders.within(tx).add("3 nails");
          orders.within(tx).add("1 old");
          assertThat(orders.within(tx).all()).containsExactly("3 nails", "1 old");
          Rival.run(() -> assertThat(orders.size()).isZero());
          assertThat(stock.within(tx).remove("old")).isTrue();
          member.counter("sold").within(tx).add(4);
          return stock.within(tx).compute("nail", number -> number - 3);
        });
    assertThat(left).isEqualTo(7);
    assertThat(orders.all()).containsExactly("3 nails", "1 old");
    assertThat(stock.all()).hasSize(1).containsEntry("nail", 7);
    assertThat(member.counter("sold").get()).isEqualTo(4);
    assertThatExceptionOfType(ArithmeticException.class)
        .isThrownBy(() ->
            member.transaction(tx -> {
              stock.within(tx).put("nail", 0);
              throw new ArithmeticException();
            }));
    assertThat(stock.get("nail")).isEqualTo(7);
  }

  @Test
  void transactionRetriesIfReadKeyChanged(TestCluster cluster) {
    BalsaMember member = cluster.member(1);
    DistributedMap<String, Integer> map = member.map("m", Integer.class);
    map.put("a", 1);
    List<Integer> seen = new ArrayList<>();
    member.transaction(tx -> {
      seen.add(Objects.requireNonNullElse(map.within(tx).get("a"), 0));
      if (seen.size() == 1) {
        Rival.run(() -> cluster.member(2).map("m", Integer.class).put("a", 2));
      } else if (seen.size() == 2) {
        Rival.run(() -> cluster.member(2).map("m", Integer.class).remove("a"));
      }
      map.within(tx).put("copy", seen.getLast());
      return seen.size();
    });
    assertThat(seen).containsExactly(1, 2, 0);
    assertThat(map.get("copy")).isZero();
  }

  @Test
  void transactionRetriesIfCountedKeysChanged(TestCluster cluster) {
    BalsaMember member = cluster.member(1);
    DistributedMap<String, Integer> map = member.map("m", Integer.class);
    map.put("b", 1);
    int[] runs = new int[1];
    long size =
        member.transaction(tx -> {
          long found = map.within(tx).size();
          if (runs[0]++ == 0) {
            Rival.run(() -> cluster.member(2).map("m", Integer.class).put("a", 1));
          } else if (runs[0] == 2) {
            Rival.run(() -> cluster.member(2).map("m", Integer.class).remove("b"));
          }
          map.within(tx).put("size", (int) found);
          return found;
        });
    assertThat(runs[0]).isEqualTo(3);
    assertThat(size).isEqualTo(1);
    assertThat(map.all()).containsEntry("size", 1).containsOnlyKeys("a", "size");
  }

  @Test
  void transactionRetriesIfAbsentKeyWasCreated(TestCluster cluster) {
    BalsaMember member = cluster.member(1);
    DistributedMap<String, String> owners = member.map("owners", String.class);
    String owner =
        member.transaction(tx -> {
          String found = owners.within(tx).get("desk");
          if (found == null) {
            Rival.run(() -> cluster.member(2).map("owners", String.class).put("desk", "ann"));
            owners.within(tx).put("desk", "bob");
          }
          return found;
        });
    assertThat(owner).isEqualTo("ann");
    assertThat(owners.get("desk")).isEqualTo("ann");
  }

  @Test
  void nearMapServesFreshReadsLocally(TestCluster cluster) {
    int far = cluster.leader() % cluster.size() + 1;
    DistributedMap<String, Integer> map = cluster.member(far).map("m", Integer.class);
    DistributedMap<String, Integer> near = map.near(Duration.ofSeconds(1));
    near.put("x", 1);
    assertThat(near.get("x")).isEqualTo(1);
    Duration before = cluster.elapsed();
    for (int i = 0; i < 100; i++) {
      assertThat(near.get("x")).isEqualTo(1);
    }
    assertThat(cluster.elapsed().minus(before)).isLessThan(Duration.ofMillis(100));
    cluster.isolate(far);
    CompletableFuture<Integer> late = cluster.member(far).async(() -> near.get("x"));
    cluster.advance(Duration.ofSeconds(2));
    assertThat(late).isCompletedWithValue(1);
    assertThat(near.getAsync("x")).failsWithin(Duration.ofMinutes(1));
  }
}
