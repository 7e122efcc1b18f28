package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.exception.RejectedException;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.MapChange;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class LazyClientTest {
  private static ClientBuilder lazy(String... endpoints) {
    return Balsa.client(endpoints).lazy(true).requestTimeout(Duration.ofSeconds(3));
  }

  @Test
  void startsBeforeEtcd(@TempDir Path directory) throws Exception {
    var etcd = MemberCommand.etcd(List.of(Prerequisites.program("etcd").toString()));
    try (LocalCluster cluster = LocalCluster.create(3, etcd, directory);
        Balsa client =
            lazy(cluster.members().stream().map(LocalMember::endpoint).toArray(String[]::new))
                .discoverEndpoints()
                .connect()) {
      List<Boolean> states = new CopyOnWriteArrayList<>();
      client.onReachabilityChange(states::add);
      var map = client.map("m", Long.class);
      List<MapChange<String, Long>> changes = new CopyOnWriteArrayList<>();
      map.listen(changes::add);
      LeaderElection election = client.election("e").campaign();
      assertThatExceptionOfType(RejectedException.class)
          .isThrownBy(() -> map.put("k", 1L))
          .withMessageContaining("has not connected yet")
          .matches(e -> e.reason() == RejectedException.Reason.UNAVAILABLE);

      Await.until("the outage is reported", () -> states.equals(List.of(false)));

      cluster.startAll();
      assertThat(election.waitUntilLeader(Await.TIMEOUT)).isNotNull();
      Await.until("the listener has started", () -> !changes.isEmpty());
      try (Balsa writer =
          Balsa.client(cluster.member(1).endpoint()).requestTimeout(Await.LONG_TIMEOUT).connect()) {
        assertThat(writer.map("m", Long.class).all()).isEmpty();
        writer.map("m", Long.class).put("k", 2L);
      }
      Await.until("the listener has the change", () -> changes.size() == 2);
      assertThat(changes).hasExactlyElementsOfTypes(MapChange.Gap.class, MapChange.Put.class);

      Await.until("the cluster is reachable", states::getLast);
      cluster.kill(1, 2);
      Await.until("the loss of the quorum is reported", () -> !states.getLast());
      cluster.startAll();
      Await.until("the cluster is reachable again", states::getLast);
    }
  }

  @Test
  void closingEndsTheAttemptsToConnect() throws Exception {
    Balsa client =
        lazy("127.0.0.1:" + Ports.reserve()).requestTimeout(Duration.ofHours(1)).connect();
    assertThat(isConnecting()).isTrue();
    client.close();
    Await.until("the thread has ended", () -> !isConnecting());
    assertThat(Await.result(client.terminated())).isNull();
  }

  @Test
  void closingEndsTheChecksAlthoughAListenerIsBlocked() throws Exception {
    Balsa client = lazy("127.0.0.1:" + Ports.reserve()).connect();
    CompletableFuture<Boolean> called = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    client.onReachabilityChange(isReachable -> {
      called.complete(isRunning("balsa-reachability"));
      released.join();
    });
    try {
      assertThat(Await.result(called)).isTrue();
      client.close();
      Await.until("the thread has ended", () -> !isRunning("balsa-reachability"));
    } finally {
      released.complete(true);
    }
  }

  private static boolean isConnecting() {
    return isRunning("balsa-client-connect");
  }

  private static boolean isRunning(String name) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals(name));
  }
}
