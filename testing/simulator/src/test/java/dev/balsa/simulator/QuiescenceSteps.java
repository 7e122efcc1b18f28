package dev.balsa.simulator;

import dev.balsa.node.SnapshotLimits;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import java.util.List;
import java.util.function.Consumer;

/** Scenario steps for groups that quiesce when idle. */
public final class QuiescenceSteps {
  private static final long SEEDS = 5;
  private static final int QUIET_TIMEOUTS = 5;
  private static final int SEGMENT_BYTES = 16_384;

  private QuiescenceSteps() {}

  /** Runs a scenario whose group quiesces after five idle election timeouts, with several seeds. */
  public static void play(int members, Consumer<Scenario> story) {
    LeadershipPlan leadership = new LeadershipPlan(List.of(), 0, 0, QUIET_TIMEOUTS);
    for (long seed = 1; seed <= SEEDS; seed++) {
      Scenario scenario =
          Scenario.of(
              CalmPlan.of(
                  seed, members, CalmPlan.CALM, SEGMENT_BYTES, SnapshotLimits.DEFAULT, leadership));
      story.accept(scenario);
      scenario.finish();
    }
  }

  public static boolean isAsleep(Scenario story, long member) {
    return story.process(member).isAsleep();
  }

  /** Waits until all running members have quiesced. */
  public static void awaitSleep(Scenario story) {
    story.await(
        "sleep",
        () ->
            story.others().stream()
                .filter(story::isUp)
                .allMatch(member -> isAsleep(story, member)));
  }
}
