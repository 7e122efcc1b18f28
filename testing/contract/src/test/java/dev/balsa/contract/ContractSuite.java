package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs every contract on one cluster, which a subclass starts. */
@SystemTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ContractSuite
    implements DataContract, MapContract, TransactionContract, LockContract, CallContract {
  private final List<AutoCloseable> resources = new ArrayList<>();
  private List<Balsa> instances = List.of();

  /** Starts a cluster, and returns two instances that use it. */
  abstract List<Balsa> start(Path directory) throws Exception;

  @BeforeAll
  final void startCluster(@TempDir Path directory) throws Exception {
    instances = start(directory);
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
              Balsa.builder()
                  .members(addresses)
                  .id(id)
                  .directory(directory.resolve("member" + id))
                  .requestTimeout(Await.TIMEOUT)
                  .machine(Ledger::new)
                  .start()));
    }
    return members;
  }

  /** Starts a cluster of servers in child processes. */
  final LocalCluster startServers(int size, List<String> program, Path directory) throws Exception {
    return closeLater(LocalCluster.start(size, MemberCommand.etcd(program), directory));
  }

  static String[] endpoints(LocalCluster cluster) {
    return cluster.members().stream().map(LocalMember::endpoint).toArray(String[]::new);
  }

  final Balsa connect(String... endpoints) {
    return closeLater(Balsa.client(endpoints).requestTimeout(Await.TIMEOUT).connect());
  }
}
