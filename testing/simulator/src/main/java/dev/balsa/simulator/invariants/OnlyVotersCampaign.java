package dev.balsa.simulator.invariants;

import dev.balsa.core.Configuration;
import dev.balsa.core.RoleName;

/**
 * A server without a vote neither campaigns nor leads (dissertation §4.2.1). One that loses its
 * vote by an uncommitted configuration may still be needed, and goes on until that is committed
 * (§4.2.2).
 */
final class OnlyVotersCampaign implements Property {
  private final ObservedCluster cluster;

  OnlyVotersCampaign(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void changed(Member member) {
    if (member.role == RoleName.FOLLOWER) {
      return;
    }
    for (Configuration each : cluster.counting(member, member.commitIndex)) {
      if (each.votes(member.id)) {
        return;
      }
    }
    throw new BrokenProperty(
        "only voters campaign",
        member
            + " is "
            + member.role
            + " of term "
            + member.term
            + " and has no vote in "
            + cluster.inForceAt(member));
  }
}
