package dev.balsa.testkit;

import dev.balsa.Balsa;
import dev.balsa.core.EntryKind;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.remote.RemoteSettings;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.node.NodeEvent;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The clients of a test cluster, and the network between them and the members. */
final class SimulatedClients {
  final InstanceCheck check = InstanceCheck.FACTORY.get().get();
  private final ThreadScheduler scheduler;
  private final MemberSettings settings;
  private final SplittableRandom random;
  private final Map<Long, SimulatedServer> servers = new TreeMap<>();
  private final IdentityHashMap<Balsa, SimulatedClient> clients = new IdentityHashMap<>();
  private final Set<Long> etcdLeases = new HashSet<>();
  private double faultRate;

  SimulatedClients(ThreadScheduler scheduler, MemberSettings settings, long seed) {
    this.scheduler = scheduler;
    this.settings = settings;
    this.random = new SplittableRandom(seed);
  }

  /** Makes a new process of a member reachable. */
  void started(SimulatedMember member, EmbeddedMember balsa) {
    var server = new SimulatedServer(member, balsa, settings);
    servers.put(member.id(), server);
    check.onStart(balsa, member, scheduler);
    member.observe(event -> {
      // A leader that has applied the first entry of its term knows all earlier leases.
      if (event instanceof NodeEvent.Applied applied && applied.entry().kind() == EntryKind.NO_OP) {
        scheduler.later(0, () -> server.restartLeases(applied.entry().term(), etcdLeases));
      }
    });
  }

  /** Makes each new leader restart the timer of a lease, as etcd does. */
  void addEtcdLease(long id) {
    etcdLeases.add(id);
  }

  /**
   * Starts a client.
   *
   * @param isEtcd whether the members behave like etcd toward this client
   * @param namespace the namespace of the client, or null for none
   */
  RemoteBalsa connect(boolean isEtcd, @Nullable String namespace) {
    return connect(isEtcd, namespace, "client-" + (clients.size() + 1));
  }

  /** Like {@link #connect(boolean, String)}, for a client with the given name. */
  RemoteBalsa connect(boolean isEtcd, @Nullable String namespace, String name) {
    var process = new SimulatedClient(scheduler, name, random.nextLong(1L << 50));
    var client =
        new RemoteBalsa(
            new SimulatedTransport(this, scheduler, process, isEtcd, random.split()),
            process.threads(),
            new RemoteSettings(
                name,
                settings.node().timeouts().requestTimeoutMillis(),
                settings.leaseSeconds(),
                false,
                namespace));
    clients.put(client, process);
    check.onStart(client, process, scheduler);
    return client;
  }

  int leaseSeconds() {
    return settings.leaseSeconds();
  }

  SimulatedClient process(Balsa client) {
    SimulatedClient process = clients.get(client);
    if (process == null) {
      throw new IllegalArgumentException(
          "not a client of this cluster; a member is identified by its ID");
    }
    return process;
  }

  /** Returns the server with a position in the list of endpoints, which wraps around. */
  SimulatedServer server(int endpoint) {
    return List.copyOf(servers.values()).get(endpoint % servers.size());
  }

  void heal() {
    clients.values().forEach(client -> client.setIsolated(false));
  }

  void setFaultRate(double rate) {
    if (!(rate >= 0 && rate <= 1)) {
      throw new IllegalArgumentException("the fault rate must be 0 to 1, not " + rate);
    }
    faultRate = rate;
  }

  double faultRate() {
    return faultRate;
  }
}
