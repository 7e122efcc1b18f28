package dev.balsa.playground;

import java.util.ArrayList;
import java.util.List;

/** The result of a seed. Each seed runs once per JVM. */
record SeedResult(long seed, World world, String line) {
  static final long FIRST = 1;
  static final int COUNT = 100;
  static final List<SeedResult> ALL = all();

  private static List<SeedResult> all() {
    List<SeedResult> all = new ArrayList<>();
    for (long seed = FIRST; seed < FIRST + COUNT; seed++) {
      try {
        World world = Digests.play(seed);
        all.add(new SeedResult(seed, world, Digests.line(seed, world)));
      } catch (RuntimeException broken) {
        throw new AssertionError("seed " + seed, broken);
      }
    }
    return List.copyOf(all);
  }

  static List<String> lines() {
    return ALL.stream().map(SeedResult::line).toList();
  }

  int count(String mark) {
    return world.marks().getOrDefault(mark, 0);
  }
}
