package dev.balsa.server.rpc;

import dev.balsa.core.Bytes;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.MembershipTarget;
import dev.balsa.node.Counter;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RaftNode;
import dev.balsa.node.timing.NodeTimings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Passes the requests of the server to a node. */
final class NodeReplica implements Replica {
  private final RaftNode node;
  private final CompletableFuture<?> terminated;

  // Whether the node has answered a read: it is no witness, and has restored its snapshot.
  private volatile boolean hasState;

  NodeReplica(RaftNode node) {
    this.node = node;
    this.terminated = node.terminated();
  }

  @Override
  public CompletableFuture<Bytes> propose(Bytes command) {
    return node.propose(command);
  }

  @Override
  public List<CompletableFuture<Bytes>> proposeAll(List<Bytes> commands) {
    return node.proposeAll(commands);
  }

  @Override
  public <T> CompletableFuture<T> read(Supplier<T> query) {
    return node.read(query);
  }

  @Override
  public <T> CompletableFuture<T> readLocal(Supplier<T> query) {
    if (hasState && !terminated.isDone()) {
      return CompletableFuture.completedFuture(query.get());
    }
    return node.readLocal(() -> {
      hasState = true;
      return query.get();
    });
  }

  @Override
  public CompletableFuture<MembershipView> changeMembers(UnaryOperator<MembershipTarget> change) {
    return node.changeMembers(change);
  }

  @Override
  public CompletableFuture<Long> transferLeadership(long to) {
    return node.transferLeadership(to);
  }

  @Override
  public CompletableFuture<Long> takeSnapshot() {
    return node.takeSnapshot();
  }

  @Override
  public long count(Counter counter) {
    return node.count(counter);
  }

  @Override
  public NodeTimings timings() {
    return node.timings();
  }

  @Override
  public NodeStatus status() {
    return node.status();
  }

  @Override
  public int electionTimeoutMillis() {
    return node.settings().consensus().electionTimeoutMillis();
  }

  @Override
  public CoreStatus coreStatus() {
    return node.coreStatus();
  }
}
