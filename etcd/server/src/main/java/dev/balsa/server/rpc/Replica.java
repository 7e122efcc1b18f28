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

/**
 * The requests of the server to its member. Nothing here blocks; futures fail with {@link
 * dev.balsa.node.RequestException}. Safe for use by many threads.
 */
public interface Replica {
  /** Proposes a command; completes with its result once it is applied here. */
  CompletableFuture<Bytes> propose(Bytes command);

  /** Proposes several commands; as {@link RaftNode#proposeAll}. */
  default List<CompletableFuture<Bytes>> proposeAll(List<Bytes> commands) {
    return commands.stream().map(this::propose).toList();
  }

  /** Asks the state once it holds every write that was answered before. */
  <T> CompletableFuture<T> read(Supplier<T> query);

  /** Asks the state as it is here, which may be old. The query may run on the calling thread. */
  <T> CompletableFuture<T> readLocal(Supplier<T> query);

  /** Changes the members; as {@link RaftNode#changeMembers}. */
  CompletableFuture<MembershipView> changeMembers(UnaryOperator<MembershipTarget> change);

  /** Hands leadership over; as {@link RaftNode#transferLeadership(long)}. */
  CompletableFuture<Long> transferLeadership(long to);

  /** Takes a snapshot now; as {@link RaftNode#takeSnapshot}. */
  CompletableFuture<Long> takeSnapshot();

  /** How often something has happened since the member was started. */
  long count(Counter counter);

  /** As {@link RaftNode#timings}. */
  NodeTimings timings();

  /** The status of the member. */
  NodeStatus status();

  /** The shortest time without a leader after which the member seeks election. */
  int electionTimeoutMillis();

  /** The core's part of the status, cheap enough for every request. */
  default CoreStatus coreStatus() {
    return status().core();
  }

  /** A node, asked as it is. */
  static Replica of(RaftNode node) {
    return new NodeReplica(node);
  }
}
