package dev.balsa.simulator.invariants;

import dev.balsa.core.Message;
import dev.balsa.core.RoleName;

/**
 * A server answers only after stable storage was updated (Figure 2): the entries that an
 * acknowledgement of AppendEntries claims are on the follower's disk, and equal the log of the
 * leader. So is the term in which it acknowledges them.
 */
final class AcknowledgedIsDurable implements Property {
  private static final String NAME = "acknowledged entries are durable";

  private final ObservedCluster cluster;

  AcknowledgedIsDurable(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void sending(Member member, Message message) {
    if (!(message instanceof Message.AppendEntriesResponse answer)
        || !answer.success()
        || answer.matchIndex() == 0) {
      return;
    }
    if (member.durableState.term() < answer.term()) {
      throw new BrokenProperty(
          "entries are acknowledged only in a durable term",
          member
              + " acknowledges index "
              + answer.matchIndex()
              + " in term "
              + answer.term()
              + " and its disk holds term "
              + member.durableState.term());
    }
    Member leader = cluster.member(answer.to());
    boolean leads = leader.role == RoleName.LEADER && leader.term == answer.term();
    if (!leads || member.durableState.term() > answer.term()) {
      return;
    }
    long index = answer.matchIndex();
    if (index <= member.snapshotIndex) {
      return;
    }
    if (member.durable.lastIndex() < index) {
      throw new BrokenProperty(
          NAME,
          member
              + " acknowledges index "
              + index
              + " and its disk holds up to "
              + member.durable.lastIndex());
    }
    if (!leader.log.holds(index, member.durable.termAt(index))) {
      throw new BrokenProperty(
          NAME,
          member
              + " acknowledges index "
              + index
              + " to "
              + leader
              + ", where its entry has another term");
    }
  }
}
