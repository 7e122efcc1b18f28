package dev.balsa.contract;

import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.LeaseLeasesRequest;
import dev.balsa.etcd.rpc.LeaseRevokeRequest;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.recipes.Hold;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client works through {@code etcd gateway}, and stops behind {@code etcd grpc-proxy}. */
@SystemTest
class EtcdProxyTest {
  @TempDir Path directory;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private InetSocketAddress server;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  /** Starts etcd and one of its proxies, and returns a client of the proxy. */
  private Balsa connectThrough(String proxy, String... flags) throws Exception {
    String etcd = Prerequisites.program("etcd").toString();
    var cluster = LocalCluster.start(1, MemberCommand.etcd(List.of(etcd)), directory);
    resources.add(cluster);
    server = cluster.member(1).clientAddress();
    var address = new InetSocketAddress(server.getAddress(), Ports.reserve());
    var command =
        new ProcessBuilder(
                etcd,
                proxy,
                "start",
                "--endpoints=127.0.0.1:" + server.getPort(),
                "--listen-addr=127.0.0.1:" + address.getPort())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("proxy.log").toFile());
    command.command().addAll(List.of(flags));
    resources.add(new ChildProcess(command)::kill);
    Balsa client = ContractSuite.client(List.of(address)).connect();
    resources.add(client);
    return client;
  }

  private Balsa connectThroughGrpcProxy() throws Exception {
    return connectThrough("grpc-proxy", "--data-dir=" + directory.resolve("proxy"));
  }

  private void revokeAllLeases() {
    try (var operator = new EtcdClient(server, ContractSuite.OPERATOR)) {
      for (var lease :
          operator
              .call(Rpc.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance())
              .getLeasesList()) {
        operator.call(
            Rpc.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
      }
    }
  }

  private static void assertStopped(Balsa client, String sign) throws InterruptedException {
    assertThat(Await.failure(client.terminated()))
        .hasMessageContainingAll("etcd grpc-proxy", sign, "etcd gateway")
        .isInstanceOfSatisfying(
            BalsaStartException.class,
            e -> assertThat(e.kind()).isEqualTo(BalsaStartException.Kind.UNSUPPORTED_PROXY));
    assertThat(client.waitUntilReady(Await.TIMEOUT)).isFalse();
    assertThatThrownBy(() -> client.counter(newName()).get()).hasMessageContaining("grpc-proxy");
  }

  @Test
  void watchThroughTheGrpcProxyStopsTheClient() throws Exception {
    Balsa client = connectThroughGrpcProxy();
    var _ = client.map(newName(), String.class).listen(_ -> {});
    assertStopped(client, "another ID");
  }

  @Test
  void writeAfterTheEndOfALeaseBehindTheGrpcProxyStopsTheClient() throws Exception {
    Balsa client = connectThroughGrpcProxy();
    var value = client.value(newName(), String.class);
    value.set("first");
    revokeAllLeases();
    assertThatThrownBy(() -> value.set("second")).isInstanceOf(RequestFailedException.class);
    assertStopped(client, "missing lease");
  }

  @Test
  void gatewayCarriesWatchesLocksAndErrors() throws Exception {
    Balsa client = connectThrough("gateway");
    var map = client.map(newName(), String.class);
    Map<String, String> seen = new ConcurrentHashMap<>();
    var _ = map.follow(seen::putAll);
    map.put("first", "1");
    revokeAllLeases();
    try (Hold hold = client.lock(newName()).acquire()) {
      map.put("second", "2");
      assertThat(hold.isHeld()).isTrue();
    }
    Await.until("the follower has both entries", () -> seen.size() == 2);
    assertThat(client.terminated()).isNotDone();
  }
}
