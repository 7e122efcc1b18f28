package dev.balsa.simulator.faults;

import dev.balsa.node.Consistency;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.World;

/**
 * Sends lease reads to an isolated leader around the time its lease must expire. A leader that
 * holds its lease too long serves them for a few milliseconds more than is safe.
 */
final class LeaseReads {
  private static final int READS = 24;

  private LeaseReads() {}

  /** Schedules reads 0.6 to 1.4 election timeouts from now, while the machine remains leader. */
  static void askSoon(World world, Machine leader, SeededRandom random) {
    Incarnation process = leader.process();
    if (process == null || world.plan().leadership().leaseDriftPermille() == 0) {
      return;
    }
    long electionNanos = world.plan().electionNanos();
    for (int i = 0; i < READS; i++) {
      long after = electionNanos * 6 / 10 + i * electionNanos * 8 / 10 / READS;
      world.at(
          world.nowNanos() + after + random.below(electionNanos * 8 / 10 / READS),
          () -> ask(leader, process));
    }
  }

  private static void ask(Machine leader, Incarnation process) {
    if (leader.process() == process && process.leads()) {
      var unused = process.node().read(Consistency.LEASE, () -> 0);
      process.requestSubmitted();
    }
  }
}
