package dev.balsa.contract;

import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.contract.UnusualValuesContract.Entity;
import dev.balsa.testing.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Makes the same random calls on each view and on the JDK's class. Results are compared as text,
 * because an {@link Entity} equals its other versions.
 */
interface JdkOracleContract extends Deployment {
  int ROUNDS = 5;

  /** A call with a key and two values. */
  interface Call<C> {
    @Nullable Object on(C collection, String key, Entity one, Entity other);
  }

  @Test
  default void mapViewAgreesWithConcurrentHashMap() {
    List<Call<ConcurrentMap<String, Entity>>> calls =
        List.of(
            (map, key, one, _) -> map.put(key, one),
            (map, key, one, _) -> map.putIfAbsent(key, one),
            (map, key, one, _) -> map.getOrDefault(key, one),
            (map, key, one, _) -> map.replace(key, one),
            (map, key, one, other) -> map.replace(key, one, other),
            (map, key, one, _) -> map.remove(key, one),
            (map, key, _, _) -> map.remove(key, "foreign"),
            (map, _, one, _) -> map.containsValue(one),
            (map, key, one, _) -> map.computeIfAbsent(key, _ -> one),
            (map, key, one, _) -> map.computeIfPresent(key, (_, old) -> merged(old, one)),
            (map, key, one, _) ->
                map.compute(key, (_, old) -> old == null ? one : merged(old, one)),
            (map, key, one, _) -> map.merge(key, one, JdkOracleContract::merged),
            (map, key, one, _) -> map.merge(key, one, (_, _) -> fail()),
            (map, key, one, _) -> map.entrySet().contains(Map.entry(key, one)),
            (map, key, one, _) -> map.entrySet().remove(Map.entry(key, one)),
            (map, _, one, _) -> map.values().removeIf(old -> old.version() == one.version()),
            (map, _, one, _) -> map.values().removeAll(List.of(one)),
            (map, _, one, _) -> map.values().retainAll(List.of(one)),
            (map, _, one, _) -> {
              map.replaceAll((_, old) -> new Entity(old.id(), one.version()));
              return null;
            });
    compare(
        first().map(newName(), Entity.class).asMap(),
        new ConcurrentHashMap<>(),
        calls,
        TreeMap::new);
  }

  @Test
  default void setViewAgreesWithConcurrentKeySet() {
    List<Call<Set<String>>> calls =
        List.of(
            (set, key, _, _) -> set.add(key),
            (set, key, one, _) -> set.addAll(List.of(key, one.id())),
            (set, key, _, _) -> set.contains(key),
            (set, key, _, _) -> set.remove(key),
            (set, key, one, _) -> set.removeAll(List.of(key, one.id())),
            (set, key, one, _) -> set.retainAll(List.of(key, one.id())),
            (set, key, _, _) -> set.removeIf(key::equals));
    compare(
        first().set(newName(), String.class).asSet(),
        ConcurrentHashMap.newKeySet(),
        calls,
        set -> set.stream().sorted().toList());
  }

  @Test
  default void queueViewAgreesWithLinkedBlockingQueue() {
    List<Call<BlockingQueue<Entity>>> calls =
        List.of(
            (queue, _, one, _) -> queue.offer(one),
            (queue, _, one, other) -> queue.addAll(List.of(one, other)),
            (queue, _, _, _) -> queue.poll(),
            (queue, _, _, _) -> queue.element(),
            (queue, _, one, _) -> queue.contains(one),
            (queue, _, one, _) -> queue.remove(one),
            (queue, _, one, _) -> queue.removeIf(old -> old.version() == one.version()),
            (queue, _, _, _) -> {
              Collection<Entity> drained = new ArrayList<>();
              queue.drainTo(drained, 2);
              return drained;
            });
    compare(
        first().queue(newName(), Entity.class).asBlockingQueue(),
        new LinkedBlockingQueue<>(),
        calls,
        ArrayList::new);
  }

  private static @Nullable Entity merged(Entity old, Entity added) {
    int version = old.version() + added.version();
    return version % 4 == 0 ? null : new Entity(old.id(), version);
  }

  private static Entity fail() {
    throw new ArithmeticException("thrown by the test");
  }

  private static <C> void compare(
      C view, C oracle, List<Call<C>> calls, Function<C, Object> contents) {
    Random random = new Random(Seeds.FIRST);
    for (int step = 0; step < ROUNDS * calls.size(); step++) {
      int index = random.nextInt(calls.size());
      String key = "k" + random.nextInt(2);
      Entity one = new Entity("e" + random.nextInt(2), random.nextInt(4));
      Entity other = new Entity("e" + random.nextInt(2), random.nextInt(4));
      Function<C, String> outcome =
          target -> {
            try {
              return calls.get(index).on(target, key, one, other) + " " + contents.apply(target);
            } catch (RuntimeException thrown) {
              return thrown.getClass() + " " + contents.apply(target);
            }
          };
      assertThat(outcome.apply(view))
          .as("step %d: call %d with %s, %s and %s", step, index, key, one, other)
          .isEqualTo(outcome.apply(oracle));
    }
  }
}
