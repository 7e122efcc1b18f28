package dev.balsa.simulator;

import dev.balsa.core.Configuration;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.simulator.machine.DataLoss;
import dev.balsa.simulator.machine.SimDataDirectory;
import dev.balsa.simulator.marks.SimMarks;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import dev.balsa.simulator.plan.MembershipPlan;
import dev.balsa.simulator.plan.Plan;
import java.util.Objects;
import java.util.function.Consumer;

/** Steps for scenarios in which members lose their data and rejoin. */
public final class Returning {
  private static final long SEEDS = 5;

  private Returning() {}

  /** Runs a scenario in which members rejoin by themselves, several times. */
  public static void play(int members, Consumer<Scenario> story) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Plan plan =
          CalmPlan.of(
              seed,
              members,
              CalmPlan.CALM,
              Scenario.SHORT_SEGMENT_BYTES,
              SnapshotLimits.STANDARD,
              LeadershipPlan.PLAIN);
      Scenario scenario = Scenario.of(plan.withMoves(new MembershipPlan(members, 0, true)));
      story.accept(scenario);
      scenario.finish();
    }
  }

  /** A machine loses power and its data directory, and starts again. */
  public static void wipe(Scenario story, long machine) {
    story.world().machine(machine).loss().wipe();
    story.start(machine);
  }

  /**
   * An operator copies the directory of a member that runs, something happens, and then the machine
   * loses power and starts again with the copy. No member has been started in between, so the
   * handshake cannot tell.
   */
  public static void putBack(Scenario story, long machine, Runnable meanwhile) {
    DataLoss loss = story.world().machine(machine).loss();
    SimDataDirectory.Backup copy = loss.backup();
    meanwhile.run();
    loss.putBack(copy);
    story.start(machine);
  }

  /** The member that runs on a machine now. */
  public static long member(Scenario story, long machine) {
    return story.world().machine(machine).member();
  }

  /** Whether another member than the first one runs on a machine, as the way back wants it. */
  public static boolean succeeds(Scenario story, long machine) {
    return MemberId.isSuccessor(member(story, machine));
  }

  /** Waits until the member on a machine votes, and the change that made it do so is over. */
  public static void awaitVote(Scenario story, long machine) {
    story.await(
        "the vote of machine " + machine,
        () -> {
          Configuration now = Moving.members(story, story.leader());
          return now.isStable() && now.votes(member(story, machine));
        });
  }

  /** A second machine with the number of a member, by mistake, asks that member to join. */
  public static void knocksByMistake(Scenario story, long number, long at) {
    Objects.requireNonNull(story.world().machine(at).process())
        .transport()
        .replacementHandler()
        .joinRequestedByMistake(MemberId.successor(number, () -> 1L << 20));
  }

  /** Join requests that were refused because the replaced member was heard from recently. */
  public static long sentAway(Scenario story) {
    return story.times(SimMarks.JOIN_REQUESTED_EARLY);
  }
}
