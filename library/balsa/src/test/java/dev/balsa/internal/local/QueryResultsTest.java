package dev.balsa.internal.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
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
}
