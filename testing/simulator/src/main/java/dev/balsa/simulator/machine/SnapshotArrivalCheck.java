package dev.balsa.simulator.machine;

import dev.balsa.node.NodeEvent;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.marks.SimMarks;

/** Looks at snapshots that have come from other members, some of it taken from an older one. */
final class SnapshotArrivalCheck {
  private SnapshotArrivalCheck() {}

  /**
   * Checks a snapshot that has arrived at a machine: it must be whole, also if it has copied
   * chunks.
   */
  static void seen(World world, Machine machine, NodeEvent.SnapshotArrived arrival) {
    if (arrival.reusedBytes() > 0) {
      world.mark(SimMarks.SNAPSHOT_REUSED);
    }
    if (!arrival.whole() && world.atlas().isGood(machine.member())) {
      throw new BrokenProperty(
          "a snapshot that arrives is whole",
          "member "
              + machine.member()
              + " got "
              + arrival.sentBytes()
              + " bytes of the snapshot of entry "
              + arrival.meta().index()
              + ", took "
              + arrival.reusedBytes()
              + " from its own, and the result differs from the sent snapshot");
    }
  }
}
