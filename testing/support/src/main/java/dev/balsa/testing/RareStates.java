package dev.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Counts how often a model reaches the states in which its checks can fail. Register it in a static
 * field. After the tests of the class, it prints a line that starts with {@code rare} for each
 * state. If the {@link Effort} is long and no single seed is selected, a state that was never
 * reached fails the class. Thread-safe.
 *
 * @param <S> the states
 */
public final class RareStates<S extends Enum<S>> implements AfterAllCallback {
  private final Map<S, Map<Long, Integer>> countsBySeed = new TreeMap<>();

  /** Creates a counter for each constant of a type. */
  public RareStates(Class<S> type) {
    for (S state : type.getEnumConstants()) {
      countsBySeed.put(state, new TreeMap<>());
    }
  }

  /** Counts a state if the run of a seed has just reached it. */
  public synchronized void count(long seed, S state, boolean isReached) {
    if (isReached) {
      countsBySeed.computeIfAbsent(state, first -> new TreeMap<>()).merge(seed, 1, Integer::sum);
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext tests) {
    countsBySeed.forEach((state, counts) ->
        System.out.printf("rare %s %s, by seed: %s%n", tests.getDisplayName(), state, counts));
    if (Effort.choose(false, false, true) && Long.getLong("balsa.seed") == null) {
      assertThat(countsBySeed)
          .allSatisfy(
              (state, counts) -> assertThat(counts).as("seeds that reach %s", state).isNotEmpty());
    }
  }
}
