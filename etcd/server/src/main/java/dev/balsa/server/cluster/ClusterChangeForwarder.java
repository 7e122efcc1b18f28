package dev.balsa.server.cluster;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.Security;
import dev.balsa.net.tcp.PeerCalls;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.admission.MemberAddresses;
import dev.balsa.server.limits.LimitTracker;
import dev.balsa.server.rpc.ServedMember;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Forwards the changes of etcd's Cluster service to the leader's {@link LeaderChanges}, and handles
 * calls from other members. It uses {@link PeerCalls} instead of the node's messages, because
 * etcd's rules depend on the store, which the node does not know. Thread-safe.
 */
final class ClusterChangeForwarder {
  /** How long to retry until a leader accepts a change. */
  private static final int LEADER_MILLIS = 5_000;

  private static final long RETRY_MILLIS = 20;

  private final ServedMember member;
  private final LeaderChanges leader;
  private final ChangeThreads threads;
  private final PeerCalls peers;

  ClusterChangeForwarder(ServedMember member, LeaderChanges leader, LimitTracker tracker) {
    this.member = member;
    this.leader = leader;
    this.threads = new ChangeThreads(tracker);
    this.peers = member.calls().apply(this::handlePeerCall);
  }

  boolean isTls() {
    return peers.security() instanceof Security.Tls;
  }

  /** Submits a change to the leader. The future fails if the outcome is unknown. */
  CompletableFuture<ChangeOutcome> submit(String client, ClusterChange change) {
    return threads.start(
        client,
        () -> {
          long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEADER_MILLIS);
          ChangeOutcome outcome = offer(change);
          while (outcome instanceof ChangeOutcome.Retry && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(RETRY_MILLIS);
            outcome = offer(change);
          }
          return outcome;
        });
  }

  private ChangeOutcome offer(ClusterChange change)
      throws IOException, InterruptedException, ExecutionException {
    NodeStatus status = member.node().status();
    if (status.leader() == status.member()) {
      return leader.apply(change);
    }
    List<InetSocketAddress> addresses =
        MemberAddresses.parsed(status.members().configuration().address(status.leader()));
    if (addresses == null) {
      return new ChangeOutcome.Retry();
    }
    InetSocketAddress address =
        member.links().get().stream()
            .filter(link -> link.member() == status.leader())
            .map(link -> link.address())
            .findAny()
            .orElse(addresses.getFirst());
    try {
      Bytes request = change.encode(member.identity().bootstrapId());
      return ChangeOutcome.decode(
          peers.call(address.getHostString(), address.getPort(), request, 2 * LEADER_MILLIS));
    } catch (ConnectException notSent) {
      return new ChangeOutcome.Retry();
    }
  }

  private CompletableFuture<Bytes> handlePeerCall(long caller, Bytes request) {
    Configuration members = member.node().status().members().configuration();
    if (members.isNone()) {
      return CompletableFuture.failedFuture(new IOException("this member has not joined yet"));
    }
    if (request.equals(ClusterDescription.REQUEST)) {
      return CompletableFuture.completedFuture(ClusterDescription.of(member).encode());
    }
    if (members.members().stream().noneMatch(each -> MemberId.isSameNumber(each, caller))) {
      return CompletableFuture.failedFuture(new IOException(caller + " is not a member"));
    }
    return threads
        .start(
            "member " + MemberId.text(caller),
            () -> leader.apply(ClusterChange.decode(request, member.identity().bootstrapId())))
        .thenApply(ChangeOutcome::encode);
  }
}
