package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.faults.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;

/** Measures how long writes are unavailable after the leader is killed under load. */
final class Failover {
  private static final int CLIENTS = 16;
  private static final Duration LOAD_BEFORE = Duration.ofSeconds(1);
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
  private static final int PROBES_PER_SECOND = 200;
  private static final PutRequest PUT = KvRequests.put(KvLoad.key(0), KvLoad.VALUE).build();

  /**
   * Times since the fault. Only puts that were sent after it count.
   *
   * @param firstMillis until a put succeeds, when every other member receives one every 5 ms
   * @param allMillis until all 16 clients have written; each waits a second for a response and then
   *     tries the next member
   */
  record Result(double firstMillis, double allMillis) {}

  private final List<EtcdClient> members;
  private final int leaderIndex;
  private final AtomicIntegerArray moves = new AtomicIntegerArray(CLIENTS);
  private final CompletableFuture<Long> firstPutNanos = new CompletableFuture<>();
  private final Map<Integer, Long> recoveredNanos = new ConcurrentHashMap<>();
  private volatile boolean injected;

  private Failover(List<EtcdClient> members, int leaderIndex) {
    this.members = members;
    this.leaderIndex = leaderIndex;
  }

  /** Measures once, and restarts the member. */
  static Result measure(LocalCluster cluster) throws IOException, InterruptedException {
    long leader = cluster.awaitLeader();
    try (Connections connections = new Connections(cluster)) {
      Failover failover =
          new Failover(cluster.ids().stream().map(connections::open).toList(), (int) leader - 1);
      long start;
      try (var _ = LoadGenerator.closedLoop(CLIENTS, failover::write)) {
        Thread.sleep(LOAD_BEFORE);
        start = System.nanoTime();
        cluster.kill(leader);
        failover.injected = true;
        try (var _ =
            LoadGenerator.openLoop(PROBES_PER_SECOND * (cluster.size() - 1), failover::probe)) {
          cluster.await("a put succeeds", failover.firstPutNanos::isDone);
        }
        cluster.await("all clients write", () -> failover.recoveredNanos.size() == CLIENTS);
      }
      cluster.start(leader);
      return new Result(
          (failover.firstPutNanos.join() - start) / 1e6,
          (Collections.max(failover.recoveredNanos.values()) - start) / 1e6);
    }
  }

  private CompletableFuture<?> write(int client) {
    boolean counts = injected;
    return put(leaderIndex + moves.get(client), CLIENT_TIMEOUT)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            moves.incrementAndGet(client);
          } else if (counts) {
            recoveredNanos.putIfAbsent(client, System.nanoTime());
          }
        });
  }

  private CompletableFuture<?> probe(int number) {
    return put(leaderIndex + 1 + number % (members.size() - 1), PROBE_TIMEOUT)
        .thenRun(() -> firstPutNanos.complete(System.nanoTime()));
  }

  private CompletableFuture<?> put(int index, Duration timeout) {
    return members.get(index % members.size()).callAsync(Rpc.PUT, PUT, timeout);
  }
}
