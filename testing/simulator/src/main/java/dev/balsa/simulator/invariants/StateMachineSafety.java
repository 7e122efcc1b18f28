package dev.balsa.simulator.invariants;

import dev.balsa.core.Entry;

/**
 * State Machine Safety (§5.4.3): if a server has applied an entry at an index, no other server
 * applies a different entry at that index. All servers also agree on committed entries.
 */
final class StateMachineSafety implements Property {
  private final ObservedCluster cluster;

  StateMachineSafety(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void committing(Member member, long index, boolean isNews) {
    ObservedLog committed = cluster.committed;
    long common = Math.min(index, committed.lastIndex());
    if (!member.log.holds(common, committed.termAt(common))) {
      throw new InvariantViolation(
          "state machine safety",
          member
              + " commits entry "
              + common
              + " of term "
              + member.log.termAt(common)
              + ", but others committed one of term "
              + committed.termAt(common));
    }
  }

  @Override
  public void applying(Member member, Entry entry, long stateHash) {
    ObservedLog committed = cluster.committed;
    if (entry.index() > committed.lastIndex()) {
      throw new InvariantViolation(
          "state machine safety",
          member + " applies entry " + entry.index() + ", which no member has committed");
    }
    if (!committed.at(entry.index()).equals(entry)) {
      throw new InvariantViolation(
          "state machine safety",
          member
              + " applied entry "
              + entry.index()
              + " from term "
              + entry.term()
              + ", but other members applied one from term "
              + committed.termAt(entry.index()));
    }
  }
}
