package dev.balsa.simulator.mutants;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Looks for the first seed that finds a planted mistake. */
final class MutantHunt {
  /** Every hunt begins here, so that everyone finds the same. */
  static final long FIRST_SEED = 1;

  /**
   * How a hunt ended.
   *
   * @param seeds how many were tried
   * @param property what the last of them broke, or null if none broke anything
   * @param cpuSeconds how long that took a processor
   */
  record Caught(Mutant mutant, int seeds, @Nullable String property, double cpuSeconds) {
    @Override
    public String toString() {
      return property == null
          ? mutant + ": not found in " + seeds + " seeds"
          : mutant
              + String.format(
                  Locale.ROOT,
                  ": found by seed %d after %.1f CPU seconds, ",
                  FIRST_SEED + seeds - 1,
                  cpuSeconds)
              + property;
    }
  }

  private MutantHunt() {}

  /** Runs seeds until one of them detects the mutant, or its limit is reached. */
  static Caught run(Mutant mutant) throws ReflectiveOperationException, IOException {
    long startNanos = cpuNanos();
    Class<?> type = MutantLoader.of(mutant).loadClass(MutantSeeds.class.getName());
    @SuppressWarnings("unchecked")
    LongFunction<@Nullable String> seeds =
        (LongFunction<@Nullable String>) type.getConstructor().newInstance();
    int tried = 0;
    @Nullable String property = null;
    while (property == null && tried < mutant.seedsMax()) {
      property = seeds.apply(FIRST_SEED + tried);
      tried++;
    }
    return new Caught(mutant, tried, property, (cpuNanos() - startNanos) / 1e9);
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
