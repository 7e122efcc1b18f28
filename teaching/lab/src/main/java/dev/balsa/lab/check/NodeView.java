package dev.balsa.lab.check;

import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.log.directory.MemberId;
import java.io.IOException;
import java.time.Duration;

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
  /**
   * Requests the status of a node.
   *
   * @throws IOException if the node does not respond in time
   */
  public static NodeView request(EtcdClient client, long node, Duration timeout)
      throws IOException {
    MemberStatus status;
    try {
      status = client.call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance(), timeout);
    } catch (ClientException e) {
      throw new IOException("node " + node + " does not respond: " + e.reason(), e);
    }
    return new NodeView(
        MemberId.number(status.getMember()),
        status.getRole(),
        status.getTerm(),
        MemberId.number(status.getLeader()),
        status.getLastIndex(),
        status.getCommitIndex(),
        status.getAppliedIndex(),
        status.getLastContactMillis());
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
