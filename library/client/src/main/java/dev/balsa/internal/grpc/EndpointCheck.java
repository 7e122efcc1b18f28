package dev.balsa.internal.grpc;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Checks that the endpoints of a client belong to one cluster.
 *
 * @param clients creates a client for one endpoint
 * @param timeout how long an endpoint that does not respond delays the start of a client
 */
record EndpointCheck(
    List<InetSocketAddress> endpoints,
    Function<InetSocketAddress, EtcdClient> clients,
    Duration timeout) {
  /** The answer has the cluster's ID even without a login, which another cluster may not accept. */
  private static final WatchRequest QUESTION =
      WatchRequest.newBuilder()
          .setCreateRequest(
              WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("/lease/")))
          .build();

  /**
   * Asks all endpoints at once, and ignores those that do not tell their cluster in time.
   *
   * @throws BalsaStartException if two of them name different clusters
   */
  void run() {
    if (endpoints.size() < 2) {
      return;
    }
    List<EtcdClient> open = endpoints.stream().map(clients).toList();
    Map<Long, String> byCluster = new LinkedHashMap<>();
    try {
      List<CompletableFuture<Long>> ids = open.stream().map(this::clusterId).toList();
      for (int i = 0; i < ids.size(); i++) {
        long id = ids.get(i).join();
        InetSocketAddress address = endpoints.get(i);
        byCluster.putIfAbsent(
            id,
            "%s:%d is in cluster %016x".formatted(address.getHostString(), address.getPort(), id));
      }
    } finally {
      open.forEach(EtcdClient::close);
    }
    byCluster.remove(0L);
    if (byCluster.size() > 1) {
      throw new BalsaStartException(
          Kind.IDENTITY_MISMATCH,
          "The endpoints belong to different clusters: %s. List the members of only one."
              .formatted(String.join(", and ", byCluster.values())),
          null);
    }
  }

  private CompletableFuture<Long> clusterId(EtcdClient client) {
    return client
        .callAsync(Rpc.WATCH, QUESTION, timeout)
        .handle((response, failure) -> failure == null ? response.getHeader().getClusterId() : 0L);
  }
}
