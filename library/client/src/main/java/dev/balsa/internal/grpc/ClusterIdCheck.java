package dev.balsa.internal.grpc;

import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.internal.remote.TransportException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Detects that responses come from another cluster than before. Thread-safe. */
final class ClusterIdCheck {
  private final AtomicLong clusterId = new AtomicLong();

  /** Adopts the cluster ID of a response, and returns an exception if it has changed. */
  @Nullable TransportException check(ResponseHeader header) {
    long id = header.getClusterId();
    // A member that has not joined a cluster yet reports 0.
    if (id == 0 || id == clusterId.get()) {
      return null;
    }
    long previous = clusterId.getAndSet(id);
    if (previous == 0 || previous == id) {
      return null;
    }
    String message =
        ("the cluster ID changed from %016x to %016x: the cluster was restored from a backup, or"
                + " the endpoints belong to different clusters")
            .formatted(previous, id);
    return new TransportException(TransportException.Kind.CLUSTER_CHANGED, message, null);
  }
}
