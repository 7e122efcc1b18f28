package dev.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tests something that renews, expires, refills or reconnects over many rounds. Every round must
 * observe the same as the first, and the subject must not retain more after each round.
 */
public final class Rounds {
  private static final int COUNT = Effort.choose(6, 6, 60);

  /** One cycle of the subject, such as an outage and the recovery from it. */
  @FunctionalInterface
  public interface Round<T> {
    /** Runs the round with the given number, which starts at 1, and returns what it observed. */
    T run(int number) throws Exception;
  }

  private Rounds() {}

  /**
   * Runs the rounds, and returns the observation that they have in common.
   *
   * @param subject the root of the objects that are counted after each round; other threads must
   *     not modify them at that time
   * @param mayGrow regular expressions for the fields that are not followed, which are named like
   *     {@code dev.balsa.kv.Store.view}
   */
  public static <T> T repeat(Object subject, Round<T> round, String... mayGrow) throws Exception {
    List<Map<String, Integer>> sizes = new ArrayList<>();
    String ignored = String.join("|", mayGrow);
    T first = round.run(1);
    sizes.add(sizes(subject, ignored));
    for (int number = 2; number <= COUNT; number++) {
      assertThat(round.run(number)).as("round %d, compared with round 1", number).isEqualTo(first);
      sizes.add(sizes(subject, ignored));
    }
    // The fields closest to the subject come first, and one of them is the cause.
    Map<String, List<Integer>> leaks = new LinkedHashMap<>();
    for (String field : sizes.getLast().keySet()) {
      List<Integer> series = sizes.stream().map(each -> each.getOrDefault(field, 0)).toList();
      // The first half of the rounds may fill caches.
      if (series.getLast() - series.get(COUNT / 2 - 1) >= COUNT / 2
          && IntStream.range(1, COUNT).allMatch(i -> series.get(i) >= series.get(i - 1))) {
        leaks.put(field, series);
      }
    }
    assertThat(leaks).as("fields that retain more after each round").isEmpty();
    return first;
  }

  /** Removes and returns the elements that a round has added to a list. */
  public static <T> List<T> drain(List<T> list) {
    List<T> all = List.copyOf(list);
    list.clear();
    return all;
  }

  private record Reference(String field, Object target) {}

  /** Returns the number of objects that each field refers to, directly or through collections. */
  private static Map<String, Integer> sizes(Object subject, String ignored)
      throws IllegalAccessException {
    Map<String, Integer> sizes = new LinkedHashMap<>();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Reference> open = new ArrayDeque<>(List.of(new Reference("subject", subject)));
    Map<Class<?>, Map<String, Field>> fields = new HashMap<>();
    while (!open.isEmpty()) {
      Reference next = open.remove();
      Object target = next.target();
      int waiters = target instanceof CompletableFuture<?> f ? f.getNumberOfDependents() : 0;
      sizes.merge(next.field(), 1 + waiters, Integer::sum);
      if (seen.add(target)) {
        elements(target).forEach(element -> follow(open, next.field(), element));
        for (var field :
            fields.computeIfAbsent(target.getClass(), type -> fields(type, ignored)).entrySet()) {
          follow(open, field.getKey(), field.getValue().get(target));
        }
      }
    }
    return sizes;
  }

  private static void follow(Deque<Reference> open, String field, @Nullable Object target) {
    if (target != null) {
      open.add(new Reference(field, target));
    }
  }

  private static Collection<?> elements(Object container) {
    // A view of a distributed structure would send requests.
    if (container.getClass().getName().startsWith("dev.balsa.")) {
      return List.of();
    }
    return switch (container) {
      case Collection<?> collection -> collection;
      case Map<?, ?> map -> List.of(map.keySet().toArray(), map.values().toArray());
      case Object[] array -> Arrays.asList(array);
      case AtomicReference<?> reference -> Collections.singleton(reference.get());
      default -> List.of();
    };
  }

  private static Map<String, Field> fields(Class<?> type, String ignored) {
    Map<String, Field> found = new TreeMap<>();
    for (Class<?> owner = type;
        owner != null && owner.getName().startsWith("dev.balsa.");
        owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        String name = owner.getName() + "." + field.getName();
        if (!Modifier.isStatic(field.getModifiers())
            && !field.getType().isPrimitive()
            && !name.matches(ignored)) {
          field.setAccessible(true);
          found.put(name, field);
        }
      }
    }
    return found;
  }
}
