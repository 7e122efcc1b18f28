package dev.balsa.simulator.machine;

import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.invariants.LogFacts;
import java.io.IOException;
import java.util.List;

/** Reads a whole log again after its disk was damaged. */
final class ReadBack {
  private ReadBack() {}

  /** Entries must be read as they were written, unless the log notices that it cannot read them. */
  static void of(World world, long member, SegmentedLog log) {
    LogFacts written = world.checker().cluster().member(member).durable();
    for (long index = log.start().index() + 1; index <= written.lastIndex(); index++) {
      try {
        if (!log.read(index, 1).equals(List.of(written.at(index)))) {
          throw new BrokenProperty(
              "entries are read as they were written",
              "member " + member + " reads another entry " + index);
        }
      } catch (IOException noticed) {
        world.trace(member, "cannot read entry " + index + ": " + noticed.getMessage());
      }
    }
  }
}
