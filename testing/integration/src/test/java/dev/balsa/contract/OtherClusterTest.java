package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backup.Backups;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.IdGenerator;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Instances whose cluster is restored, is replaced, or is not the only one at their endpoints. */
@SystemTest
@Execution(ExecutionMode.CONCURRENT)
class OtherClusterTest {
  @TempDir Path directory;
  private final InetSocketAddress address = reserve();
  private final MemberConfig cluster = MemberConfig.at("127.0.0.1:" + Ports.reserve());

  private static InetSocketAddress reserve() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
  }

  private EmbeddedMember start(String name) {
    return cluster.directory(directory.resolve(name)).start(1);
  }

  private AutoCloseable startEtcd(String name, InetSocketAddress at) throws IOException {
    String url = "http://127.0.0.1:" + at.getPort();
    String peer = "http://127.0.0.1:" + Ports.reserve();
    Process process =
        new ProcessBuilder(
                Prerequisites.program("etcd").toString(),
                "--data-dir=" + directory.resolve(name),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    ContractSuite.client(List.of(at)).connect().close();
    return () -> process.destroyForcibly().waitFor();
  }

  private static List<Long> next(IdGenerator ids, int count) {
    return LongStream.generate(ids::next).limit(count).boxed().toList();
  }

  @Test
  void idsDoNotRepeatAfterTwoRestoresOfOneBackup() throws Exception {
    List<Long> issued = new ArrayList<>();
    try (Balsa client = ContractSuite.client(List.of(address)).lazy(true).connect()) {
      IdGenerator ofClient = client.ids("orders");
      for (String name : List.of("former", "first", "second")) {
        if (!issued.isEmpty()) {
          Backups.restore(
              directory.resolve("backup"), cluster.directory(directory.resolve(name)), 1);
        }
        try (EmbeddedMember member = start(name);
            var _ = ClientPort.open(member, address)) {
          assertThat(member.waitUntilReady(Await.TIMEOUT)).isTrue();
          if (issued.isEmpty()) {
            issued.add(member.ids("orders").next());
            member.backUp(directory.resolve("backup"));
          }
          issued.addAll(next(member.ids("orders"), 2500));
          assertThat(client.waitUntilReady(Await.TIMEOUT)).isTrue();
          issued.addAll(next(ofClient, 2500));
        }
      }
    }
    assertThat(issued).startsWith(1L, 1001L).doesNotHaveDuplicates().isSorted();
  }

  /** Repeats a write while it meets the change of cluster. */
  private static void set(DistributedMap<String, String> map, String value) {
    Await.until(
        "the client writes " + value,
        () -> {
          try {
            map.put("k", value);
            return true;
          } catch (RequestFailedException failure) {
            if (failure instanceof RejectedException rejected) {
              assertThat(rejected.reason()).isEqualTo(RejectedException.Reason.UNAVAILABLE);
            }
            return false;
          }
        });
  }

  @Test
  void clientForgetsWhatItKnewAboutAReplacedCluster() throws Exception {
    try (Balsa client = ContractSuite.client(List.of(address)).lazy(true).connect()) {
      DistributedMap<String, String> map = client.map("m", String.class);
      var near = map.near(Duration.ofMillis(1));
      IdGenerator ids = client.ids("orders");
      for (String name : List.of("etcd 1", "balsa", "etcd 2", "etcd 3")) {
        boolean isEtcd = name.startsWith("etcd");
        MemberConfig config = cluster.machine(Ledger::new).directory(directory.resolve(name));
        try (EmbeddedMember member = isEtcd ? null : config.start(1);
            var _ = isEtcd ? startEtcd(name, address) : ClientPort.open(member, address)) {
          set(map, name);
          assertThat(near.get("k")).isEqualTo(name);
          assertThat(ids.next()).isEqualTo(1);
          client.runInTransaction(tx -> client.counter("c").within(tx).add(1));
          if (!isEtcd) {
            assertThat(client.machine("Ledger", Long.class, Long.class).apply(7L)).isEqualTo(7);
          }
        }
      }
    }
  }

  @Test
  void connectRefusesEndpointsOfTwoClustersEvenIfTheyRequireALogin() throws Exception {
    InetSocketAddress other = reserve();
    try (EmbeddedMember member = start("balsa");
        var _ = ClientPort.open(member, address);
        var second = ClientPort.open(member, reserve());
        var _ = startEtcd("etcd", other)) {
      for (boolean logsIn : List.of(false, true)) {
        if (logsIn) {
          ContractSuite.enableAuthentication(address, "a");
          ContractSuite.enableAuthentication(other, "a");
        }
        Function<List<InetSocketAddress>, ClientBuilder> client =
            endpoints ->
                ContractSuite.client(endpoints)
                    .leaseTtl(Duration.ofMinutes(10))
                    .credentials("root", ContractSuite.PASSWORD);
        assertThatThrownBy(client.apply(List.of(address, other))::connect)
            .hasMessageContainingAll(
                "different clusters", ":" + address.getPort(), ":" + other.getPort())
            .isInstanceOfSatisfying(
                BalsaStartException.class,
                e -> assertThat(e.kind()).isEqualTo(BalsaStartException.Kind.IDENTITY_MISMATCH));
        try (Balsa lazy = client.apply(List.of(address, other)).lazy(true).connect()) {
          assertThat(Await.failure(lazy.terminated())).hasMessageContaining("different clusters");
        }
        client.apply(List.of(address, second.address(), reserve())).connect().close();
      }
    }
  }
}
