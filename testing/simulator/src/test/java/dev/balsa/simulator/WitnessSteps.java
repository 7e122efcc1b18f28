package dev.balsa.simulator;

import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import java.util.List;
import java.util.function.Consumer;

/** Scenario steps for a cluster of two full members and a witness. */
public final class WitnessSteps {
  /** The ID of the witness. */
  public static final long WITNESS = 3;

  private static final long SEEDS = 5;

  private WitnessSteps() {}

  /** Runs a scenario with a snapshot every 2,000 bytes and no log retained before it. */
  public static void play(Consumer<Scenario> story) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      LeadershipPlan leadership = new LeadershipPlan(List.of(), 0, 0, 0, 0, WITNESS, 0);
      Scenario scenario =
          Scenario.of(
              CalmPlan.of(
                  seed,
                  3,
                  CalmPlan.CALM,
                  Scenario.SHORT_SEGMENT_BYTES,
                  Scenario.SNAPSHOTS,
                  leadership));
      story.accept(scenario);
      scenario.finish();
    }
  }

  /** Waits until a full member is the leader and returns it. */
  public static long leader(Scenario scenario) {
    scenario.await("a leader other than the witness", () -> scenario.leader() != WITNESS);
    return scenario.leader();
  }

  /** Returns the index of the witness's snapshot, up to which its log may be compacted. */
  public static long snapshotIndex(Scenario scenario) {
    return scenario.process(WITNESS).node().status().snapshotIndex();
  }
}
