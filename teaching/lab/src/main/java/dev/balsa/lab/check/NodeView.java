package dev.balsa.lab.check;

import dev.balsa.log.directory.MemberId;
import dev.balsa.server.client.MemberStatus;

/**
 * The status of a live node.
 *
 * @param node which node
 * @param role its role, in lower case
 * @param term its term
 * @param leader the node it takes for the leader, 0 for none
 * @param lastIndex end of its log
 * @param commitIndex index of the last entry that it knows to be committed
 * @param appliedIndex index of the last entry that it has applied
 * @param lastContactMillis since it last heard from the leader, -1 if never
 */
public record NodeView(
    long node,
    String role,
    long term,
    long leader,
    long lastIndex,
    long commitIndex,
    long appliedIndex,
    long lastContactMillis) {
  /** The part of a status that the lab shows and checks, with nodes instead of directories. */
  public static NodeView of(MemberStatus status) {
    return new NodeView(
        MemberId.number(status.member()),
        status.role(),
        status.term(),
        MemberId.number(status.leader()),
        status.lastIndex(),
        status.commitIndex(),
        status.appliedIndex(),
        status.lastContactMillis());
  }

  /** Whether it leads. */
  public boolean leads() {
    return role.equals("leader");
  }

  /** Describes the node for the message of a failed check. */
  @Override
  public String toString() {
    return "node %d (%s in term %d, leader %s, last index %d, commit index %d)"
        .formatted(node, role, term, leader == 0 ? "unknown" : leader, lastIndex, commitIndex);
  }
}
