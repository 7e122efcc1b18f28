package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.google.protobuf.Empty;
import dev.balsa.Balsa;
import dev.balsa.Credentials;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AuthUserChangePasswordRequest;
import dev.balsa.internal.backup.Backups;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.Registration;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that run before their cluster starts, and while it is restored from a backup. */
@SystemTest
@Execution(CONCURRENT)
class ClientOutageTest {
  @ParameterizedTest(name = "starts first: {0}, logs in: {1}")
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void clientBehavesTheSameHoweverItConnected(
      boolean startsFirst, boolean logsIn, @TempDir Path directory) throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    AtomicReference<String> password = new AtomicReference<>(ContractSuite.PASSWORD);
    var builder = ContractSuite.client(List.of(address)).namespace("n").lazy(startsFirst);
    MemberConfig cluster = MemberConfig.at("127.0.0.1:" + Ports.reserve());
    try (EmbeddedMember member = cluster.directory(directory).start(1);
        var operatorPort =
            ClientPort.open(member, new InetSocketAddress(address.getAddress(), 0))) {
      if (logsIn) {
        ContractSuite.enableAuthentication(operatorPort.address(), "/namespace/n/");
        builder.credentials(() -> new Credentials("ann", password.get()));
      }
      Deque<ClientPort> ports = new ArrayDeque<>();
      if (startsFirst) {
        builder.requestTimeout(Duration.ofSeconds(2)); // how long a listener waits for the cluster
      } else {
        ports.add(ClientPort.open(member, address));
      }
      try (Balsa client = builder.connect()) {
        Map<String, Object> seen = new ConcurrentHashMap<>();
        DistributedMap<String, Integer> map = client.map("m", Integer.class);
        client.onReachabilityChange(isReachable -> seen.put("reachable", isReachable));
        map.follow(entries -> seen.put("entries", entries));
        client.election("e").onLeaderChange(leader -> seen.put("leader", leader.orElse("")));
        Registration<Integer> entry = map.registerInBackground("k", 0);
        for (int round = 1; round <= 2; round++) {
          if (round == 2) {
            ports.remove().close();
            if (logsIn) {
              changePassword(operatorPort, password.updateAndGet(old -> "new"));
            }
          }
          var candidate = client.election("e").campaign("" + round);
          if (ports.isEmpty()) {
            ports.add(ClientPort.open(member, address));
          }
          entry.set(round);
          var expected =
              Map.of("reachable", true, "entries", Map.of("k", round), "leader", "" + round);
          Await.until("the client sees " + expected, () -> seen.equals(expected));
          candidate.close();
        }
      } finally {
        ports.forEach(ClientPort::close);
      }
    }
  }

  /** Also invalidates the user's tokens. */
  private static void changePassword(ClientPort port, String password) {
    try (var operator = new EtcdClient(port.address(), ContractSuite.OPERATOR)) {
      operator.login("root", ContractSuite.PASSWORD);
      operator.call(
          Rpc.write("etcdserverpb.Auth/UserChangePassword", Empty.getDefaultInstance()),
          AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword(password).build());
    }
  }

  @Test
  void keysFromBackupGiveWayToWhatClientHoldsNow(@TempDir Path directory) throws Exception {
    MemberConfig cluster = MemberConfig.at("127.0.0.1:" + Ports.reserve());
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    AtomicReference<Map<String, String>> followed = new AtomicReference<>();
    EmbeddedMember former = cluster.directory(directory.resolve("former")).start(1);
    ClientPort formerPort = ClientPort.open(former, address);
    try (former;
        formerPort;
        Balsa client =
            ContractSuite.client(List.of(address)).leaseTtl(Duration.ofMinutes(10)).connect()) {
      DistributedMap<String, String> map = client.map("m", String.class);
      map.follow(followed::set);
      map.put("plain", "old");
      Registration<String> changed = map.register("changed", "old");
      try (var _ = map.register("closed", "old");
          var _ = client.map("other", String.class).register("closed", "old");
          Hold _ = client.lock("released").acquire()) {
        former.backUp(directory.resolve("backup"));
      }
      changed.set("new");
      map.register("added", "new");
      map.put("plain", "new");
      Await.until("the follower is current", () -> map.all().equals(followed.get()));
      formerPort.close();
      former.close();

      MemberConfig config = cluster.directory(directory.resolve("restored"));
      Backups.restore(directory.resolve("backup"), config, 1);
      try (EmbeddedMember restored = config.start(1);
          var _ = ClientPort.open(restored, address)) {
        var expected = Map.of("plain", "old", "changed", "new", "added", "new");
        Await.until("the follower has the entries", () -> expected.equals(followed.get()));
        assertThat(restored.map("m", String.class).all()).isEqualTo(expected);
        assertThat(restored.map("other", String.class).all()).isEmpty();
        assertThat(restored.lock("released").tryLock()).isTrue();
        restored.lock("released").unlock();
      }
    }
  }

  @Test
  void registrationsOfManyMapsOutlastAnOutageOnFewThreads(@TempDir Path directory)
      throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    MemberConfig cluster = MemberConfig.at("127.0.0.1:" + Ports.reserve());
    try (Balsa client =
        ContractSuite.client(List.of(address))
            .requestTimeout(Duration.ofSeconds(2))
            .lazy(true)
            .connect()) {
      List<Registration<Integer>> all =
          IntStream.range(0, 300)
              .mapToObj(i -> client.map("m" + i, Integer.class).registerInBackground("k", i))
              .toList();
      long busy =
          Thread.getAllStackTraces().values().stream()
              .filter(stack -> Arrays.toString(stack).contains("RegisteredKeys"))
              .count();
      assertThat(busy).isLessThan(50);
      try (EmbeddedMember member = cluster.directory(directory).start(1);
          var _ = ClientPort.open(member, address)) {
        Await.until("all entries exist", () -> all.stream().allMatch(each -> each.hold() != null));
        all.forEach(Registration::close);
      }
    }
  }
}
