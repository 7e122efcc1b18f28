package dev.balsa.simulator;

import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.QuiescentCore;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.marks.SimMarks;
import java.util.List;

/** At the end, without requests, a group must fall asleep if groups sleep in this run. */
final class LastSleep {
  /** Election timeouts after which an idle group must sleep. */
  private static final long SLEEP_TIMEOUTS_MAX = 40;

  private final World world;
  private final boolean asleep;

  /** Waits for the sleep, if the seed has any. */
  LastSleep(World world, List<Machine> members) {
    this.world = world;
    this.asleep = QuiescentCore.mayCome(world.plan()) && comes(members);
  }

  private boolean comes(List<Machine> members) {
    long electionNanos = world.plan().electionNanos();
    long timeouts = world.plan().leadership().quietTimeouts() + SLEEP_TIMEOUTS_MAX;
    long deadline = world.nowNanos() + timeouts * electionNanos;
    while (!members.stream().allMatch(LastSleep::isAsleep)) {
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

  /** The process of the leader is gone; without any request another member must become leader. */
  void end(List<Machine> others) {
    long electionNanos = world.plan().electionNanos();
    long deadline = world.nowNanos() + LivenessPhase.WRITE_TIMEOUTS_MAX * electionNanos;
    while (asleep && others.stream().noneMatch(Machine::leads)) {
      if (world.nowNanos() >= deadline) {
        throw new BrokenProperty(
            "a sleeping group notices that its leader is gone",
            "none of " + others.stream().map(Machine::member).toList() + " did");
      }
      world.runUntil(world.nowNanos() + electionNanos / 4);
    }
    if (asleep) {
      world.mark(SimMarks.WOKE_WITHOUT_LEADER);
    }
  }
}
