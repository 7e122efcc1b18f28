package dev.balsa.simulator.plan;

import dev.balsa.core.Configuration;
import dev.balsa.simulator.disk.SeededRandom;
import java.util.List;

/**
 * The part of a plan about changes of the members.
 *
 * @param machines the number of machines; those that are no member at first wait to be added; 0 for
 *     just the members
 * @param changeNanos mean time between two changes of the members; 0 for none
 * @param rejoins whether members that have lost their data rejoin by themselves
 */
public record MembershipPlan(int machines, long changeNanos, boolean rejoins) {
  /** The members do not change. */
  public static final MembershipPlan NONE = new MembershipPlan(0, 0, false);

  private static final long MILLI = 1_000_000;

  /** One seed in this many has membership changes. */
  private static final int ONE_IN = 3;

  private static final int SPARES_MAX = 3;

  /** Of these, one in this many has members that lose their data. */
  private static final int REJOIN_ONE_IN = 2;

  /** Of fewer members none can be spared. */
  private static final int REJOIN_LEAST = 3;

  static MembershipPlan of(SeededRandom random, Configuration configuration, int electionMillis) {
    if (random.below(ONE_IN) > 0) {
      return NONE;
    }
    int machines = configuration.voters().size() + random.between(1, SPARES_MAX);
    long times = random.pick(List.of(random.spread(8L, 40L), random.spread(20L, 300L)));
    boolean rejoins =
        random.fork("rejoins").below(REJOIN_ONE_IN) == 0
            && configuration.voters().size() >= REJOIN_LEAST;
    return new MembershipPlan(
        Math.min(machines, Configuration.VOTERS_MAX), times * electionMillis * MILLI, rejoins);
  }

  /** Whether the members ever change. */
  public boolean any() {
    return machines > 0;
  }
}
