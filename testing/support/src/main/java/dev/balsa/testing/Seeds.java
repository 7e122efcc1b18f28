package dev.balsa.testing;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** The seeds from which tests draw their inputs and their {@link TestConfiguration}. */
public final class Seeds {
  /**
   * The value of the system property {@code balsa.seeds.from}. The default is 1 in the quick tier
   * and 16 in the others, so that each choice of {@link TestConfiguration} is off in one tier and
   * on in another.
   */
  public static final long FIRST = Long.getLong("balsa.seeds.from", Effort.choose(1, 16, 16));

  private Seeds() {}

  /**
   * Returns {@code count} consecutive seeds that start at {@link #FIRST}, or only the one that the
   * system property {@code balsa.seed} selects.
   *
   * @param chosen if given, the seeds to use instead before a merge, outside the quick tier,
   *     because they reach the test's {@link RareStates}
   */
  public static LongStream take(int count, long... chosen) {
    Long only = Long.getLong("balsa.seed");
    if (only != null) {
      return LongStream.of(only);
    }
    boolean usesChosen = chosen.length > 0 && Effort.choose(false, FIRST == 16, false);
    return usesChosen ? LongStream.of(chosen) : LongStream.range(FIRST, FIRST + count);
  }

  /**
   * Draws a nonempty subset of a model's operations or faults for one run. The others then cannot
   * undo what these build up (Groce et al., "Swarm Testing", ISSTA 2012).
   */
  public static <T> List<T> subset(RandomGenerator random, List<T> all) {
    List<T> drawn = all.stream().filter(each -> random.nextBoolean()).toList();
    return drawn.isEmpty() ? all : drawn;
  }

  /**
   * Draws a duration or size {@link #below} or {@link #above} one of the given limits. All limits
   * and both sides are equally likely.
   */
  public static int around(RandomGenerator random, int... limits) {
    int limit = limits[random.nextInt(limits.length)];
    return random.nextBoolean() ? below(random, limit) : above(random, limit);
  }

  /** Draws a number from 0 to {@code limit - 1}, which is often close to the limit. */
  public static int below(RandomGenerator random, int limit) {
    return limit - distance(random, limit);
  }

  /** Draws a number from {@code limit + 1} to {@code 2 * limit}, often close to the limit. */
  public static int above(RandomGenerator random, int limit) {
    return limit + distance(random, limit);
  }

  /** The distance is below a tenth of the limit in about half of the draws. */
  private static int distance(RandomGenerator random, int limit) {
    return 1 + (int) (limit * Math.pow(random.nextDouble(), 3));
  }
}
