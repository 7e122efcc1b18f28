package dev.balsa.simulator;

import dev.balsa.simulator.invariants.InvariantViolation;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.QuiescentCore;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.marks.SimMarks;
import java.util.List;

/** Checks that an idle group quiesces at the end of a run, if the plan enables quiescence. */
final class QuiescenceCheck {
  /** The number of election timeouts within which an idle group must quiesce. */
  private static final long SLEEP_TIMEOUTS_MAX = 40;

  private final World world;
  private final boolean asleep;

  /** Waits for the group to quiesce, if the plan enables quiescence. */
  QuiescenceCheck(World world, List<Machine> members) {
    this.world = world;
    this.asleep = QuiescentCore.isEnabled(world.plan()) && comes(members);
  }

  private boolean comes(List<Machine> members) {
    long electionNanos = world.plan().electionNanos();
    long timeouts = world.plan().leadership().quietTimeouts() + SLEEP_TIMEOUTS_MAX;
    long deadline = world.nowNanos() + timeouts * electionNanos;
    while (!members.stream().allMatch(QuiescenceCheck::isAsleep)) {
      if (world.nowNanos() >= deadline) {
        return false;
      }
      world.runUntil(world.nowNanos() + electionNanos / 8);
    }
    return true;
  }

  private static boolean isAsleep(Machine machine) {
    Incarnation process = machine.process();
    return process != null && process.isAsleep();
  }

  /** Checks that another member is elected after the leader is killed, even without requests. */
  void end(List<Machine> others) {
    long electionNanos = world.plan().electionNanos();
    long deadline = world.nowNanos() + LivenessPhase.WRITE_TIMEOUTS_MAX * electionNanos;
    while (asleep && others.stream().noneMatch(Machine::leads)) {
      if (world.nowNanos() >= deadline) {
        throw new InvariantViolation(
            "a quiesced group detects the loss of its leader",
            "none of " + others.stream().map(Machine::member).toList() + " became leader");
      }
      world.runUntil(world.nowNanos() + electionNanos / 4);
    }
    if (asleep) {
      world.mark(SimMarks.WOKE_WITHOUT_LEADER);
    }
  }
}
