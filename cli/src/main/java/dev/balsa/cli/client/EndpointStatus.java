package dev.balsa.cli.client;

import dev.balsa.cli.output.Failure;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.net.HostPort;
import dev.balsa.server.ExitCode;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The result of a status request to one endpoint. */
sealed interface EndpointStatus {
  InetSocketAddress address();

  record Responded(InetSocketAddress address, MemberStatus status) implements EndpointStatus {}

  record Failed(InetSocketAddress address, ClientException failure) implements EndpointStatus {}

  /** Queries all endpoints concurrently, and returns the results in their order. */
  static List<EndpointStatus> queryAll(EndpointOptions endpoints) {
    List<CompletableFuture<EndpointStatus>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (InetSocketAddress address : endpoints.addresses()) {
        results.add(CompletableFuture.supplyAsync(() -> query(endpoints, address), threads));
      }
    }
    return results.stream().map(CompletableFuture::join).toList();
  }

  private static EndpointStatus query(EndpointOptions endpoints, InetSocketAddress address) {
    try (EtcdClient client = endpoints.client(List.of(address))) {
      return new Responded(
          address, client.call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance()));
    } catch (ClientException failure) {
      return new Failed(address, failure);
    }
  }

  /**
   * Returns the members that report a leader.
   *
   * @throws Failure if there are none, or the endpoints belong to different clusters
   */
  static List<Responded> withLeader(List<EndpointStatus> all) {
    List<Responded> led = new ArrayList<>();
    Map<String, String> clusters = new LinkedHashMap<>();
    for (EndpointStatus each : all) {
      if (each instanceof Responded member) {
        clusters.put(HostPort.format(member.address()), member.status().getCluster());
        if (member.status().getLeader() != 0) {
          led.add(member);
        }
      }
    }
    if (led.isEmpty()) {
      throw new Failure(
          ExitCode.UNAVAILABLE,
          clusters.isEmpty()
              ? EndpointOptions.NO_RESPONSE
              : "No member reports a leader. A majority of the members must be running "
                  + "and able to reach each other.");
    }
    EndpointOptions.rejectDifferentClusters(clusters);
    return led;
  }
}
