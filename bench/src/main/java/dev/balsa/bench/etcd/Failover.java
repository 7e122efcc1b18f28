package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.BenchClients;
import dev.balsa.bench.framework.KvRequests;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.run.Fault;
import dev.balsa.faults.run.FaultRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Measures how long writes stall when a fault hits the leader. Sixteen clients write in a closed
 * loop; each waits a second for a response and then tries the next member. In addition, every
 * follower receives a put every 5 ms.
 */
final class Failover {
  /** The other faults rely on Balsa's peer protocol or on its admin service. */
  static final Set<Fault> SUPPORTED_BY_ETCD =
      Set.of(Fault.KILL, Fault.KILL_LEADER, Fault.KILL_TWO, Fault.PAUSE, Fault.WRONG_MEMBERS);

  static final Set<Fault> REQUIRE_PROXIES = Set.of(Fault.PARTITION, Fault.CUT_LINK);

  private static final int CLIENTS = 16;
  private static final Duration LOAD_BEFORE = Duration.ofSeconds(1);
  private static final Duration FAULT_LENGTH = Duration.ofSeconds(3);
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
  private static final int PROBES_PER_SECOND = 200;
  private static final PutRequest PUT = KvRequests.put(KvLoad.key(0), KvLoad.VALUE).build();

  private final List<EtcdClient> members;
  private final int leaderIndex;
  private final AtomicIntegerArray moves = new AtomicIntegerArray(CLIENTS);
  private final Stalls stalls = new Stalls(CLIENTS, System::nanoTime);
  private volatile boolean healing;

  private Failover(List<EtcdClient> members, int leaderIndex) {
    this.members = members;
    this.leaderIndex = leaderIndex;
  }

  /** Injects a fault once, and returns when the cluster has recovered. */
  static Stalls measure(LocalCluster cluster, Fault fault)
      throws IOException, InterruptedException {
    int leaderIndex = (int) cluster.awaitLeader() - 1;
    try (BenchClients connections = new BenchClients(cluster)) {
      Failover failover =
          new Failover(cluster.ids().stream().map(connections::open).toList(), leaderIndex);
      try (var _ = LoadGenerator.closedLoop(CLIENTS, failover::write);
          var _ =
              LoadGenerator.openLoop(PROBES_PER_SECOND * (cluster.size() - 1), failover::probe)) {
        Thread.sleep(LOAD_BEFORE);
        new FaultRun(cluster, 0)
            .faults(List.of(fault))
            .targetLeader()
            .onFault(_ -> failover.stalls.start())
            .beforeHealing(() -> {
              Thread.sleep(FAULT_LENGTH);
              failover.healing = true;
            })
            .run(1);
        cluster.await("all clients write again", failover.stalls::isComplete);
      }
      return failover.stalls;
    }
  }

  private CompletableFuture<?> write(int client) {
    boolean last = healing;
    return put(leaderIndex + moves.get(client), CLIENT_TIMEOUT)
        .whenComplete((_, failure) -> {
          if (failure == null) {
            stalls.clientSucceeded(client, last);
          } else {
            moves.incrementAndGet(client);
          }
        });
  }

  private CompletableFuture<?> probe(int number) {
    return put(leaderIndex + 1 + number % (members.size() - 1), PROBE_TIMEOUT)
        .thenRun(stalls::probeSucceeded);
  }

  private CompletableFuture<?> put(int index, Duration timeout) {
    return members.get(index % members.size()).callAsync(Rpc.PUT, PUT, timeout);
  }
}
