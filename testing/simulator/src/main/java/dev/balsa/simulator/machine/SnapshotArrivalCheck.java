package dev.balsa.simulator.machine;

import dev.balsa.node.NodeEvent;
import dev.balsa.simulator.invariants.InvariantViolation;
import dev.balsa.simulator.marks.SimMarks;

/** Checks snapshots received from other members, which may reuse chunks of an older snapshot. */
final class SnapshotArrivalCheck {
  private SnapshotArrivalCheck() {}

  /** Checks that a received snapshot is intact, even if it reuses local chunks. */
  static void seen(World world, Machine machine, NodeEvent.SnapshotArrived arrival) {
    if (arrival.reusedBytes() > 0) {
      world.mark(SimMarks.SNAPSHOT_REUSED);
    }
    if (!arrival.valid() && world.atlas().isGood(machine.member())) {
      throw new InvariantViolation(
          "a received snapshot is intact",
          "member "
              + machine.member()
              + " received "
              + arrival.sentBytes()
              + " bytes of the snapshot at entry "
              + arrival.meta().index()
              + " and reused "
              + arrival.reusedBytes()
              + " local bytes, but the result differs from the original");
    }
  }
}
