package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.ClientBuilder;
import dev.balsa.MemberBuilder;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.internal.member.EmbeddedMemberBuilder;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.internal.member.StoreMemory;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.TinyTables;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs every contract on one cluster, which a subclass starts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ContractSuite
    implements DataContract, MapContract, TransactionContract, LockContract, CallContract {
  private final List<AutoCloseable> resources = new ArrayList<>();
  private List<Balsa> instances = List.of();
  private List<InetSocketAddress> ports = List.of();

  /** Starts a cluster, and returns the addresses of its client ports. */
  abstract List<InetSocketAddress> start(Path directory) throws Exception;

  /** Returns two instances that use the cluster. */
  List<Balsa> twoInstances() {
    return List.of(newInstance(), newInstance());
  }

  @BeforeAll
  final void startCluster(@TempDir Path directory) throws Exception {
    ports = start(directory);
    instances = twoInstances();
    for (Balsa instance : instances) {
      assertThat(instance.waitUntilReady(Await.TIMEOUT)).isTrue();
    }
  }

  @AfterAll
  final void stopCluster() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @Override
  public final Balsa first() {
    return instances.getFirst();
  }

  @Override
  public final Balsa second() {
    return instances.getLast();
  }

  @Override
  public Balsa newInstance() {
    return closeLater(client(ports).connect());
  }

  @Override
  public final void compact(long revision) {
    try (var operator =
        new EtcdClient(ports, ClientSettings.DEFAULT.withRequestTimeout(Await.TIMEOUT))) {
      operator.call(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
    }
  }

  /** Registers a resource to be closed after the last test. */
  final <T extends AutoCloseable> T closeLater(T resource) {
    resources.add(resource);
    return resource;
  }

  /** Starts a cluster of members in this process, each with a {@link Ledger}. */
  final List<BalsaMember> startMembers(int size, Path directory) {
    String[] addresses =
        Ports.reserve(size).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    List<BalsaMember> members = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      members.add(
          closeLater(
              builder()
                  .members(addresses)
                  .id(id)
                  .directory(directory.resolve(UUID.randomUUID().toString()))
                  .requestTimeout(Await.TIMEOUT)
                  .machine(Ledger::new)
                  .start()));
    }
    return members;
  }

  final InetSocketAddress openPort(BalsaMember member) {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return closeLater(ClientPort.open(member, anyPort)).address();
  }

  private static MemberBuilder builder() {
    if (!TinyTables.ENABLED) {
      return Balsa.builder();
    }
    var memory = new StoreMemory(0, TinyTables.CACHE_BYTES, TinyTables.SPILL_BYTES);
    return new EmbeddedMemberBuilder(
        MemberConfig.at("localhost:1").settings(MemberSettings.DEFAULT.with(memory)));
  }

  /** Starts a cluster of servers in child processes. */
  final LocalCluster startServers(int size, List<String> program, Path directory) throws Exception {
    return closeLater(LocalCluster.start(size, MemberCommand.etcd(program), directory));
  }

  static List<InetSocketAddress> ports(LocalCluster cluster) {
    return cluster.members().stream().map(LocalMember::clientAddress).toList();
  }

  static ClientBuilder client(List<InetSocketAddress> ports) {
    String[] endpoints =
        ports.stream().map(port -> "127.0.0.1:" + port.getPort()).toArray(String[]::new);
    return Balsa.client(endpoints).requestTimeout(Await.TIMEOUT);
  }
}
