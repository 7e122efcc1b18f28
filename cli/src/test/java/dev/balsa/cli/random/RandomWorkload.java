package dev.balsa.cli.random;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.HashKVResponse;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseRevokeRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.history.CheckResult;
import dev.balsa.faults.history.Checkers;
import dev.balsa.faults.history.ClientHistory;
import dev.balsa.faults.workload.ClientThreads;
import dev.balsa.faults.workload.TextRequests;
import dev.balsa.faults.workload.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends random legal requests over gRPC and JSON, in {@linkplain Phase phases} that vary every
 * dimension that a client controls. It fills the store repeatedly, and frees it as an operator
 * would. The members must have the default limits on requests.
 *
 * <p>It also starts the workloads that detect lost writes and stale reads. Those that need every
 * event are left out, because this one compacts. An instance runs once.
 */
public final class RandomWorkload implements Workload {
  private static final Duration IDLE_PAUSE = Duration.ofMillis(100);
  private static final Duration HEAVY_PAUSE = Duration.ofMillis(400);
  private static final long LEASE_TTL_SECONDS = 10;

  private final SharedState shared = new SharedState();
  private final Consumer<String> onPhase;
  private volatile @Nullable Phase phase;

  // Only the thread that changes the phase uses these.
  private int phases;
  private long phaseEndNanos;
  private boolean wasFull;

  /** When the full store is freed. Only the operator's thread uses this. */
  private @Nullable Long recoveryDueNanos;

  /** Creates a workload, whose listener receives a description of each phase when it starts. */
  public RandomWorkload(Consumer<String> onPhase) {
    this.onPhase = onPhase;
  }

  /** Returns the counts so far. */
  public Counts counts() {
    return shared.counts;
  }

  @Override
  public void start(ClientThreads threads) {
    threads.expectOverload();
    // These keys stay in the store, and an hour of them must fit in the smallest quota.
    Workload.uniqueWrites(2, 10).start(threads);
    threads.start(HEAVY_PAUSE, new HeavyClient(threads.random(), threads.history())::largeResponse);
    threads.start(HEAVY_PAUSE, new HeavyClient(threads.random(), threads.history())::slowRequest);
    Workload.registers(4).start(threads);
    Workload.locks(2).start(threads);

    RandomGenerator phaseRandom = threads.random();
    threads.start(IDLE_PAUSE, _ -> advance(phaseRandom));
    RandomGenerator leaseRandom = threads.random();
    threads.start(Duration.ofSeconds(1), member -> maintainLease(member, leaseRandom));
    RandomGenerator operatorRandom = threads.random();
    threads.start(IDLE_PAUSE, member -> recoverIfFull(member, operatorRandom));
    for (int i = 0; i < Phase.MAX_REQUEST_CLIENTS; i++) {
      startClient(threads, i, false);
    }
    for (int i = 0; i < Phase.MAX_STREAM_CLIENTS; i++) {
      startClient(threads, i, true);
    }
  }

  private void advance(RandomGenerator random) {
    Phase current = phase;
    boolean isFull = shared.full.get();
    boolean hasFilled = isFull && !wasFull;
    wasFull = isFull;
    if (current == null || System.nanoTime() >= phaseEndNanos || (current.fills() && hasFilled)) {
      Phase next = Phase.random(random, current == null);
      phaseEndNanos = System.nanoTime() + next.length().toNanos();
      phase = next;
      onPhase.accept("Phase " + ++phases + ": " + next.describe());
    }
  }

  /** Keeps a lease while the phases use one, and then revokes it or lets it expire. */
  private void maintainLease(EtcdClient member, RandomGenerator random) {
    Phase current = phase;
    long lease = shared.lease.get();
    if (current == null || !current.leased()) {
      shared.lease.set(0);
      if (lease != 0 && random.nextBoolean()) {
        member.call(Rpc.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build());
      }
    } else if (lease == 0) {
      var grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_TTL_SECONDS).build();
      shared.lease.set(member.call(Rpc.LEASE_GRANT, grant).getID());
    } else {
      var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
      if (member.call(Rpc.LEASE_KEEP_ALIVE, renewal).getTTL() <= 0) {
        shared.lease.set(0);
      }
    }
  }

  private void recoverIfFull(EtcdClient member, RandomGenerator random) {
    Phase current = phase;
    if (current == null || !shared.full.get()) {
      return;
    }
    if (recoveryDueNanos == null) {
      recoveryDueNanos = System.nanoTime() + current.staysFull().toNanos();
    }
    if (System.nanoTime() >= recoveryDueNanos) {
      attempt(
          Counts.RECOVERIES,
          () -> {
            Operator.recover(member, random.nextBoolean());
            shared.full.set(false);
            recoveryDueNanos = null;
          });
    }
  }

  private void startClient(ClientThreads threads, int number, boolean streams) {
    RandomGenerator random = threads.random();
    List<LocalMember> members = threads.cluster().members();
    threads.start(
        Duration.ZERO,
        _ -> {
          Phase current = phase;
          if (current == null
              || number >= (streams ? current.streamClients() : current.requestClients())) {
            LockSupport.parkNanos(IDLE_PAUSE.toNanos());
            return;
          }
          Kind kind = Phase.pick(random, streams ? current.streams() : current.requests());
          boolean json = random.nextInt(100) < current.jsonPercent();
          // Even a short run tries everything, but a kind that fails does not displace the phase.
          Kind other = Phase.pick(random, streams ? Kind.STREAMS : Kind.REQUESTS);
          boolean otherJson = other.hasJson() && random.nextBoolean();
          if (shared.counts.isMissing(other.label(otherJson))) {
            step(threads, random, current, Phase.pick(random, members), other, otherJson);
          }
          step(threads, random, current, Phase.pick(random, members), kind, json && kind.hasJson());
        });
  }

  private void step(
      ClientThreads threads,
      RandomGenerator random,
      Phase current,
      LocalMember member,
      Kind kind,
      boolean json) {
    // A member may close the connection of a slow reader, which the checked workloads must survive.
    boolean connects = Kind.STREAMS.contains(kind) || random.nextInt(50) == 0;
    try (EtcdClient own = connects ? Step.connect(member) : null) {
      EtcdClient grpc = own != null ? own : threads.client(member.id());
      attempt(
          kind.label(json), () -> new Step(shared, random, current, member, grpc, json).run(kind));
    }
  }

  private void attempt(String label, Runnable requests) {
    try {
      requests.run();
      shared.counts.add(label, 1);
    } catch (RuntimeException e) {
      shared.counts.failed(label, e);
      if (String.valueOf(e.getMessage()).contains("database space exceeded")) {
        shared.full.set(true);
      }
      LockSupport.parkNanos(IDLE_PAUSE.toNanos());
    }
  }

  /**
   * Kills and restarts all members after the run, and checks the history against their data.
   *
   * @throws IOException if a member does not restart, or its keys cannot be read
   */
  public List<CheckResult> restartAndCheck(LocalCluster cluster, ClientHistory history)
      throws IOException, InterruptedException {
    cluster.requireAlive();
    cluster.kill(cluster.ids().stream().mapToLong(id -> id).toArray());
    cluster.startAll();
    EtcdClient leader = cluster.client(cluster.awaitLeader());
    try {
      return List.of(
          Checkers.linearizable(history),
          writes("writes", history, leader, UNIQUE_PREFIX),
          writes("heavy writes", history, leader, HeavyClient.WRITTEN_PREFIX),
          members(cluster),
          Checkers.locks(history),
          Checkers.errors(history),
          shared.counts.check());
    } catch (ClientException e) {
      throw new IOException("cannot read the keys back: " + e.getMessage(), e);
    }
  }

  private static CheckResult writes(
      String name, ClientHistory history, EtcdClient member, String prefix) {
    CheckResult result =
        Checkers.uniqueWrites(history, prefix, TextRequests.readAll(member, prefix));
    return new CheckResult(name, result.checked(), result.unit(), result.violations());
  }

  /** The members have the same data, and none ran out of direct memory, which it would survive. */
  private static CheckResult members(LocalCluster cluster)
      throws IOException, InterruptedException {
    List<String> violations = new ArrayList<>();
    // A write of unknown outcome or an automatic compaction may still be applied between the calls.
    Set<Integer> hashes = new HashSet<>();
    cluster.await(
        "all members are at one revision",
        () -> {
          Set<List<Long>> revisions = new HashSet<>();
          hashes.clear();
          for (long id : cluster.ids()) {
            HashKVResponse hash =
                cluster.client(id).call(Rpc.HASH_KV, HashKVRequest.getDefaultInstance());
            revisions.add(List.of(hash.getHeader().getRevision(), hash.getCompactRevision()));
            hashes.add(hash.getHash());
          }
          return revisions.size() == 1;
        });
    if (hashes.size() > 1) {
      violations.add("the members differ in their hashes " + hashes);
    }
    for (LocalMember member : cluster.members()) {
      try (Stream<String> lines = Files.lines(member.errors(), StandardCharsets.ISO_8859_1)) {
        lines
            .filter(line -> line.contains("MemoryError"))
            .findFirst()
            .ifPresent(line -> violations.add("member " + member.id() + " logged: " + line));
      }
    }
    return new CheckResult("members", cluster.size(), "restarted members", violations);
  }
}
