package dev.balsa.internal.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueryResultsTest {
  @Test
  void laterChangesOfTheStateDoNotReachAResult() {
    TreeMap<String, List<int[]>> state = new TreeMap<>(Comparator.reverseOrder());
    int[] cents = {1};
    state.put("a", new ArrayList<>(List.of(cents)));
    state.put("b", new ArrayList<>());
    EnumSet<DayOfWeek> days = EnumSet.of(DayOfWeek.MONDAY);

    TreeMap<String, List<int[]>> whole = QueryResults.copy(state);
    NavigableSet<String> keys = QueryResults.copy(state.navigableKeySet());
    Map<String, List<int[]>> view = QueryResults.copy(Collections.unmodifiableMap(state));
    Optional<List<int[]>> part = QueryResults.copy(Optional.of(state.get("a")));
    EnumSet<DayOfWeek> copiedDays = QueryResults.copy(days);
    cents[0] = 2;
    state.get("a").clear();
    state.clear();
    days.clear();

    assertThat(keys).containsExactly("b", "a");
    assertThat(List.of(whole.get("a"), view.get("a"), part.orElseThrow()))
        .allSatisfy(list -> assertThat(list).containsExactly(new int[] {1}));
    assertThat(copiedDays).containsExactly(DayOfWeek.MONDAY);
    assertThat(QueryResults.<String>copy(null)).isNull();
  }

  @Test
  void copyOfAViewFindsWhatTheViewFinds() {
    TreeMap<String, Integer> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    names.put("Ann", 1);
    Map<String, Integer> map = QueryResults.copy(Collections.unmodifiableMap(names));
    Set<String> set = QueryResults.copy(Collections.unmodifiableSet(names.keySet()));
    names.clear();
    assertThat(map.get("ann")).isEqualTo(1);
    assertThat(set.remove("ann")).isTrue();

    IdentityHashMap<List<String>, Integer> twins = new IdentityHashMap<>();
    twins.put(new ArrayList<>(), 1);
    twins.put(new ArrayList<>(), 2);
    assertThat(QueryResults.copy(Collections.unmodifiableMap(twins))).hasSize(2);
    assertThat(QueryResults.copy(twins.keySet())).hasSize(2);
  }

  private record Newest(List<Integer> first) {
    Newest {
      first = new ArrayList<>(first.reversed());
    }
  }

  @Test
  void recordIsNotConstructedAgain() {
    Newest result = new Newest(List.of(1, 2));
    assertThat(QueryResults.copy(result)).isSameAs(result);
    assertThat(QueryResults.copy(new ArrayList<>(List.of(result))).getFirst().first())
        .containsExactly(2, 1);
  }

  /** Nests a leaf in drawn containers, none of which can change. */
  private static Object nest(Object leaf, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Object value = leaf;
    for (int depth = 0; depth < 4; depth++) {
      value =
          switch (random.nextInt(4)) {
            case 0 -> List.of("first", value, "last");
            case 1 -> Map.of("key", value);
            case 2 -> Optional.of(value);
            default ->
                Stream.concat(Stream.generate(() -> null).limit(300), Stream.of(value)).toList();
          };
    }
    return value;
  }

  @Test
  void unmodifiableResultIsCopiedOnlyIfItHoldsSomethingThatCanChange() {
    for (long seed = 0; seed < 100; seed++) {
      Object constant = nest(Set.of("leaf"), seed);
      TreeMap<String, Integer> state = new TreeMap<>();
      Object live = nest(state, seed);
      // A second read may rely on what the first has found.
      for (int read = 0; read < 2; read++) {
        assertThat(QueryResults.copy(constant)).isSameAs(constant);
        Object copy = QueryResults.copy(live);
        Object expected = nest(new TreeMap<>(state), seed);
        state.put("key", read);
        assertThat(copy).isEqualTo(expected);
      }
    }
  }

  @Test
  void repeatedReadOfALargeUnmodifiableMapAllocatesNothingPerEntry() {
    Map<Integer, Object> large =
        IntStream.range(0, 20_000)
            .boxed()
            .collect(Collectors.toUnmodifiableMap(i -> i, i -> List.of(List.of(i))));
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    QueryResults.copy(large);
    long before = threads.getCurrentThreadAllocatedBytes();
    QueryResults.copy(large);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(large.size());
  }

  private static Object chain(Object end) {
    Object chain = end;
    for (int i = 0; i < 30_000; i++) {
      chain = List.of(i, Optional.of(chain));
    }
    return chain;
  }

  @Test
  void chainMayBeDeeperThanTheStack() {
    Object constant = chain("end");
    assertThat(QueryResults.copy(constant) == constant).isTrue();
    Object live = chain(new TreeMap<>());
    assertThat(QueryResults.copy(live) == live).isFalse();
  }

  @Test
  void listsThatAnEarlierReadHasExaminedAreSkipped() {
    Object constant = chain("end");
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    QueryResults.copy(constant);
    long before = threads.getCurrentThreadAllocatedBytes();
    QueryResults.copy(List.of(constant));
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
  }

  @Test
  void containerThatIsReachedAgainIsCopiedOnce() {
    Map<String, Object> root = new TreeMap<>();
    Map<String, Object> child = new TreeMap<>(Map.of("parent", root));
    root.putAll(Map.of("left", child, "right", child));

    Map<String, Object> copy = QueryResults.copy(root);

    assertThat(copy.get("left")).isSameAs(copy.get("right")).isNotSameAs(child);
    assertThat(((Map<?, ?>) copy.get("left")).get("parent")).isSameAs(copy);
  }
}
