package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.core.Bytes;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.internal.remote.ClientTransport;
import dev.balsa.internal.remote.TransportException;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.recipes.Hold;
import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Breaks the member to which a client is connected. The client knows only that member at first, and
 * discovers the others. The members are etcd's, which start much faster than JVMs.
 */
@SystemTest
class FailoverTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private static LocalCluster cluster;
  private long leader;
  private long follower;

  @BeforeAll
  static void create(@TempDir Path directory) throws IOException {
    cluster = LocalCluster.create(3, etcd(), directory);
  }

  private static MemberCommand etcd() {
    return MemberCommand.etcd(
        List.of(Prerequisites.program("etcd").toString()),
        "--heartbeat-interval=50",
        "--election-timeout=500");
  }

  @BeforeEach
  void startMembers() throws Exception {
    cluster.startAll();
    leader = cluster.awaitLeader();
    follower = leader % 3 + 1;
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void keepsItsLockAndItsWatchWhenTheLeaderIsKilled() throws Exception {
    try (Balsa holder = builder(leader).connect();
        Balsa waiter = builder(leader).connect()) {
      Hold hold = holder.lock("killed").acquire();
      var next =
          waiter.async(() -> {
            try (Hold granted = waiter.lock("killed").acquire()) {
              return granted.token();
            }
          });
      Await.until("the waiter has a watcher", () -> watchers(leader) > 0);
      cluster.kill(leader);
      cluster.awaitLeader();
      assertThat(holder.counter("killed").get()).isZero();
      assertThat(hold.isHeld()).isTrue();
      assertThat(next).isNotDone();
      long token = hold.token();
      hold.close();
      assertThat(Await.result(next)).isGreaterThan(token);
    }
  }

  @Test
  void leavesAFrozenMemberWhenARenewalGetsNoResponse() throws Exception {
    try (Balsa client = builder(follower).leaseTtl(Duration.ofSeconds(10)).connect();
        Hold hold = client.lock("frozen").acquire()) {
      cluster.process(follower).pause();
      try {
        // This read alone would wait for the ping to time out, which takes longer than the TTL.
        assertThat(client.counter("frozen").get()).isZero();
        assertThat(hold.isHeld()).isTrue();
      } finally {
        cluster.process(follower).resume();
      }
    }
  }

  @Test
  void aMemberWithoutALeaderEndsTheWatchStreamAndRejectsWrites() throws Exception {
    var builder = new GrpcClientBuilder();
    builder.endpoints(cluster.member(follower).endpoint()).requestTimeout(Await.LONG_TIMEOUT);
    try (ClientTransport transport = builder.connector().openTransport()) {
      WatchEvents events = watch(transport);
      cluster.kill(leader, follower % 3 + 1);
      assertThat(events.next()).isEqualTo("closed NOT_SENT");
      assertThat(Await.failure(transport.call(PutRequest.of(KEY, KEY), Await.LONG_MILLIS)))
          .hasMessageContaining("no leader")
          .isInstanceOfSatisfying(
              TransportException.class,
              e -> assertThat(e.kind()).isEqualTo(TransportException.Kind.NOT_SENT));
    }
  }

  @Test
  void reportsAnotherCluster(@TempDir Path directory) throws Exception {
    try (LocalCluster other = LocalCluster.start(1, etcd(), directory)) {
      var builder = new GrpcClientBuilder();
      builder.endpoints(cluster.member(leader).endpoint(), other.member(1).endpoint());
      // The client would refuse the endpoints if both clusters were running when it connects.
      other.kill(1);
      try (ClientTransport transport = builder.connector().openTransport()) {
        other.startAll();
        other.awaitLeader();
        Await.result(transport.call(RangeRequest.of(KEY), Await.LONG_MILLIS));
        transport.failOver();
        assertThat(Await.failure(transport.call(RangeRequest.of(KEY), Await.LONG_MILLIS)))
            .hasMessageContaining("the cluster ID changed");
        watch(transport);
        transport.failOver();
        var events = new WatchEvents();
        transport.watch(events).create(new WatchRequest(KeyRange.ALL, 0, 1, Set.of()));
        assertThat(events.next()).isEqualTo("closed CLUSTER_CHANGED");
      }
    }
  }

  private static WatchEvents watch(ClientTransport transport) {
    var events = new WatchEvents();
    transport.watch(events).create(new WatchRequest(KeyRange.ALL, 0, 1, Set.of()));
    assertThat(events.next()).isEqualTo("created 1");
    return events;
  }

  private static int watchers(long member) throws IOException {
    var metrics = URI.create("http://" + cluster.member(member).endpoint() + "/metrics");
    try (InputStream in = metrics.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("etcd_debugging_mvcc_watcher_total "))
          .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(' ') + 1)))
          .sum();
    }
  }

  private static ClientBuilder builder(long member) {
    return Balsa.client(cluster.member(member).endpoint())
        .discoverEndpoints()
        .requestTimeout(Await.LONG_TIMEOUT)
        .leaseTtl(Duration.ofMillis(Await.CAPPED_MILLIS));
  }
}
