package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import dev.balsa.etcd.rpc.DeleteRangeResponse;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.TxnResponse;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The endpoints of one cluster, in the order in which calls try them. Thread-safe. */
final class EndpointList implements Endpoints {
  private final AtomicLong clusterId = new AtomicLong();
  private volatile List<Endpoint> order;

  EndpointList(List<Endpoint> endpoints) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    order = endpoints;
  }

  @Override
  public List<Endpoint> inOrder() {
    return order;
  }

  /** Makes later calls start with this endpoint. */
  @Override
  public @Nullable ClientException succeeded(Endpoint endpoint, Message response, boolean isWrite) {
    ClientException mismatch = checkCluster(response, isWrite);
    if (mismatch == null) {
      List<Endpoint> now = order;
      rotate(now, now.indexOf(endpoint));
    }
    return mismatch;
  }

  @Override
  public void attemptFailed(Endpoint endpoint, ClientException failure) {
    // The order changes when another endpoint responds.
  }

  /** Makes later calls try this endpoint last, if they would start with it. */
  @Override
  public void callFailed(Endpoint endpoint, ClientException failure) {
    List<Endpoint> now = order;
    if (now.getFirst().equals(endpoint)) {
      rotate(now, 1 % now.size());
    }
  }

  private void rotate(List<Endpoint> now, int first) {
    if (first != 0) {
      order =
          IntStream.range(0, now.size()).mapToObj(i -> now.get((first + i) % now.size())).toList();
    }
  }

  /** Returns an exception if a KV response comes from a different cluster than the first one. */
  private @Nullable ClientException checkCluster(Message response, boolean isWrite) {
    long id =
        switch (response) {
          case RangeResponse range -> range.getHeader().getClusterId();
          case PutResponse put -> put.getHeader().getClusterId();
          case DeleteRangeResponse delete -> delete.getHeader().getClusterId();
          case TxnResponse txn -> txn.getHeader().getClusterId();
          default -> 0;
        };
    // A member that has not joined a cluster yet reports 0.
    if (order.size() == 1 || id == 0 || clusterId.compareAndSet(0, id) || clusterId.get() == id) {
      return null;
    }
    String message =
        ("the endpoints %s belong to different clusters: the cluster ID changed from %016x"
                + " to %016x;"
                + " use the endpoints of one cluster")
            .formatted(order, clusterId.get(), id);
    var cause = Status.FAILED_PRECONDITION.withDescription(message).asRuntimeException();
    return isWrite
        ? new ClientException.Unknown(
            message + "; the write was applied by the second cluster", cause, true)
        : new ClientException.Rejected(message, cause);
  }

  @Override
  public void close() {
    order.forEach(Endpoint::close);
  }
}
