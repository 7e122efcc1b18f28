package dev.balsa.simulator;

import dev.balsa.node.SnapshotLimits;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import dev.balsa.simulator.plan.Plan;
import java.util.function.Consumer;

/** What stories of members with slow disks ask for. */
public final class SlowDisks {
  private static final long SEEDS = 5;

  /**
   * Holds a whole story. The first write into another segment waits for four syncs, not for one.
   */
  private static final int SEGMENT_BYTES = 128 << 10;

  private SlowDisks() {}

  /**
   * Runs a scenario with only slow disks, several times.
   *
   * @param syncTimeouts how long a sync takes on average, in election timeouts; each takes from
   *     half of it to one and a half times as long
   */
  public static void play(int members, double syncTimeouts, Consumer<Scenario> story) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Plan usual =
          CalmPlan.of(
              seed,
              members,
              CalmPlan.CALM,
              SEGMENT_BYTES,
              SnapshotLimits.STANDARD,
              LeadershipPlan.PLAIN);
      long syncNanos = (long) (syncTimeouts * usual.electionNanos());
      Scenario scenario = Scenario.of(usual.withDisk(new Plan.Disk(syncNanos, 0, 0, false)));
      story.accept(scenario);
      scenario.finish();
    }
  }

  /** The highest term that any member that runs knows, 0 if none runs. */
  public static long term(Scenario story) {
    return story.others().stream().filter(story::isUp).mapToLong(story::term).max().orElse(0);
  }
}
