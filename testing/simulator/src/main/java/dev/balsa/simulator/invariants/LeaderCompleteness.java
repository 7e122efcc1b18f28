package dev.balsa.simulator.invariants;

import dev.balsa.core.RoleName;

/**
 * Leader Completeness (§5.4): an entry committed in a term is in the logs of the leaders of all
 * later terms. By Log Matching, checking the last committed entry covers all earlier ones.
 */
final class LeaderCompleteness implements Property {
  private final ObservedCluster cluster;

  LeaderCompleteness(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void changed(Member member) {
    ObservedLog committed = cluster.committed;
    if (member.role != RoleName.LEADER || committed.lastTerm() >= member.term) {
      return;
    }
    long index = committed.lastIndex();
    if (!member.log.holds(index, committed.lastTerm())) {
      throw new InvariantViolation(
          "leader completeness",
          member
              + " leads term "
              + member.term
              + " without the committed entry "
              + index
              + " of term "
              + committed.lastTerm());
    }
  }
}
