package dev.balsa.contract;

import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What an update does besides changing the value. */
interface UpdateContract extends Deployment {
  @Test
  default void listenerReceivesExactlyThePutsOfTheApplication() {
    String name = newName();
    DistributedMap<String, Integer> map = first().map(name, Integer.class);
    DistributedMap<String, Integer> other = second().map(name, Integer.class);
    AtomicBoolean conflicts = new AtomicBoolean();
    UnaryOperator<Integer> increment =
        old -> {
          if (conflicts.getAndSet(false)) {
            CompletableFuture.runAsync(() -> other.put("a", old + 10)).join();
          }
          return old + 1;
        };
    map.put("a", 0);
    List<Integer> heard = new CopyOnWriteArrayList<>();
    Subscription subscription =
        map.listen(change -> heard.add(((MapChange.Put<String, Integer>) change).value()));
    try (subscription) {
      conflicts.set(true);
      map.compute("a", increment);
      conflicts.set(true);
      first().transaction(tx -> map.within(tx).compute("a", increment));
      map.put("a", 22);
      map.put("a", -1);
      Await.until("the last put arrives", () -> heard.contains(-1));
    }
    assertThat(heard).containsExactly(10, 11, 21, 22, 22, -1);
  }

  @Test
  default void computeKeepsTimeToLive() {
    DistributedMap<String, Integer> map = first().map(newName(), Integer.class);
    List.of("a", "b", "c").forEach(key -> map.put(key, 1, Duration.ofSeconds(1)));
    map.compute("a", old -> old == null ? null : old + 1);
    map.asMap().computeIfPresent("b", (_, old) -> old + 1);
    first().transaction(tx -> map.within(tx).compute("c", old -> old == null ? null : old + 1));
    Await.until("the entries expire", () -> map.size() == 0);
  }

  @Test
  default void computeSetsTimeToLive() {
    DistributedMap<String, Integer> map = first().map(newName(), Integer.class);
    map.put("extended", 1, Duration.ofSeconds(1));
    assertThat(map.compute("extended", _ -> 2, Duration.ofHours(1))).isEqualTo(2);
    map.put("shortened", 1);
    map.compute("shortened", _ -> 2, Duration.ofSeconds(1));
    first()
        .transaction(tx -> {
          map.within(tx).compute("new", _ -> 1, Duration.ofSeconds(1));
          return map.within(tx).compute("new", _ -> 2);
        });
    assertThat(map.compute("absent", _ -> null, Duration.ofSeconds(1))).isNull();
    Await.until("two entries expire", () -> map.size() == 1);
    assertThat(map.get("extended")).isEqualTo(2);
  }

  @Test
  default void transactionReplacesAMapThatItHasRead() {
    DistributedMap<String, Integer> map = first().map(newName(), Integer.class);
    Map<String, Integer> entries = new HashMap<>();
    IntStream.range(0, 123).forEach(i -> entries.put("k" + i, i));
    map.putAll(entries);
    entries.replaceAll((key, value) -> value + 1);
    first()
        .transaction(tx -> {
          int size = map.within(tx).all().size();
          map.within(tx).clear();
          map.within(tx).putAll(entries);
          return size;
        });
    assertThat(map.all()).isEqualTo(entries);
  }

  @Test
  default void filterOfARemovalMayModifyItsArgument() {
    DistributedMap<String, int[]> map = first().map(newName(), int[].class);
    map.put("k", new int[] {1});
    assertThat(map.asMap().values().removeIf(count -> --count[0] == 0)).isTrue();
    assertThat(map.size()).isZero();
  }
}
