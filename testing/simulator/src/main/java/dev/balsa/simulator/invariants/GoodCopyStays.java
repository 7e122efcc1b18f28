package dev.balsa.simulator.invariants;

/**
 * Committed entries are on at least one undamaged disk: under this condition damage must cost
 * nothing (P1), so this also checks the choice of damaged disks. By Log Matching the last committed
 * entry stands for all before it.
 */
final class GoodCopyStays implements Property {
  private final ObservedCluster cluster;

  GoodCopyStays(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void committing(Member member, long index, boolean isNews) {
    if (isNews) {
      check(index, member.log.termAt(index));
    }
  }

  @Override
  public void damaged(Member member) {
    check(cluster.committed.lastIndex(), cluster.committed.lastTerm());
  }

  private void check(long index, long term) {
    for (Member member : cluster.members()) {
      if (!member.damaged && member.keeps(index, term)) {
        return;
      }
    }
    throw new BrokenProperty(
        "a good copy of committed entries stays",
        "entry " + index + " of term " + term + " is on damaged disks only");
  }
}
