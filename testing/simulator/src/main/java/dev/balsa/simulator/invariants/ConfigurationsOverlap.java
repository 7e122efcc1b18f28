package dev.balsa.simulator.invariants;

import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;

/**
 * Any two majorities of consecutive configurations intersect (§6). Either the voters are unchanged,
 * or one configuration is joint and the other's voters are one of its halves.
 */
final class ConfigurationsOverlap implements Property {
  private final ObservedCluster cluster;

  ConfigurationsOverlap(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void appending(MemberObservation member, Entry entry) {
    if (entry.kind() != EntryKind.CONFIGURATION) {
      return;
    }
    Configuration before =
        member
            .log
            .configurationAt(entry.index() - 1, cluster.initialConfiguration())
            .configuration();
    Configuration next = entry.configuration();
    boolean overlap =
        next.isJoint()
            ? !before.isJoint() && next.outgoing().equals(before.voters())
            : next.voters().equals(before.voters());
    if (!overlap) {
      throw new InvariantViolation(
          "consecutive configurations have overlapping majorities",
          member + " appends " + next + " at index " + entry.index() + " after " + before);
    }
  }
}
