package dev.balsa.simulator.marks;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts the occurrences of each rare event. */
public final class MarkCounts {
  private final Map<String, long[]> counts = new HashMap<>();

  public void add(String mark) {
    counts.computeIfAbsent(mark, any -> new long[1])[0]++;
  }

  /** Adds the counts of another run. */
  public void addAll(MarkCounts others) {
    others.counts.forEach(
        (mark, count) -> counts.computeIfAbsent(mark, any -> new long[1])[0] += count[0]);
  }

  public long count(String mark) {
    long[] count = counts.get(mark);
    return count == null ? 0 : count[0];
  }

  /** Returns the nonzero counts in alphabetical order. */
  public Map<String, Long> all() {
    Map<String, Long> all = new TreeMap<>();
    counts.forEach((mark, count) -> all.put(mark, count[0]));
    return all;
  }
}
