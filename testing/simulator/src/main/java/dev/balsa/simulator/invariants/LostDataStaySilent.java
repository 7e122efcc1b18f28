package dev.balsa.simulator.invariants;

import dev.balsa.core.Message;

/**
 * A member with an old copy of its data directory, or an emptied one, neither votes nor
 * acknowledges entries: it may have forgotten promises (rule D3). Its peers enforce that, since it
 * does not know of the loss; only two members that both lost data may accept each other, and they
 * are never a majority.
 */
final class LostDataStaySilent implements Property {
  private final ObservedCluster cluster;

  LostDataStaySilent(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void sending(Member member, Message message) {
    if (member.forgot
        && DamagedStaysSilent.promises(message)
        && !cluster.member(message.to()).forgot) {
      throw new BrokenProperty(
          "an id whose data were lost neither votes nor acknowledges again",
          member + " has lost data and sends " + message);
    }
  }
}
