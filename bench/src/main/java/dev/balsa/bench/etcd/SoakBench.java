package dev.balsa.bench.etcd;

import com.google.protobuf.ByteString;
import dev.balsa.bench.framework.BenchClients;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.KvRequests;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.etcd.admin.TransferLeadershipRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.workload.TextRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks that the resources and the latency of a cluster level off under a long, steady load. */
@Command(
    name = "soak",
    sortOptions = false,
    description = {
      "Checks that memory, disk space, descriptors and latency level off.",
      "Three members serve Kubernetes' load at a fixed rate, and store events that expire. Each of"
          + " twelve periods has a compaction and ends with a fault: a rolling restart in the first,"
          + " and later kill -9 of member 1 or 2, as the leader every second time. Member 3 keeps"
          + " running, so that a leak can grow.",
      "Exits with status 1 if a request fails between the faults, the members' stores differ, or the"
          + " median of a figure in the last four periods exceeds that in the four before them by"
          + " more than a quarter (for latencies, by more than 100%%). Requires Linux."
    })
public final class SoakBench extends Benchmark {
  private static final int MEMBERS = 3;
  private static final long SURVIVOR = 3;
  private static final int PERIODS = 12;
  private static final int EVENTS_PER_SECOND = 20;
  private static final ByteString EVENT = KvRequests.value(500);

  /** A figure that must level off, and the factor by which it may still grow. */
  private enum Figure {
    P50("p50Millis", "p50, ms", 2),
    P99("p99Millis", "p99, ms", 2),
    MEMORY("memoryMib", "memory, MiB", 1.25),
    DISK("diskMib", "disk, MiB", 1.25),
    DESCRIPTORS("descriptors", "descriptors", 1.25);

    final String key;
    final String heading;
    final double growthMax;

    Figure(String key, String heading, double growthMax) {
      this.key = key;
      this.heading = heading;
      this.growthMax = growthMax;
    }
  }

  @Mixin private final Programs programs = new Programs();

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Duration of the measurements in minutes (default: ${DEFAULT-VALUE}).")
  private int minutes = 60;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Updates per second (default: ${DEFAULT-VALUE}).")
  private int rate = 300;

  /** Defaults to the working directory, because the temporary one may be in memory. */
  public SoakBench() {
    super(Path.of("."));
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--minutes", minutes, 1, 100_000);
    Check.range("--rate", rate, 1, 100_000);
    BenchClients.useOneThread();
    Duration length = Duration.ofMinutes(minutes).dividedBy(PERIODS);
    List<Map<Figure, Double>> periods = new ArrayList<>();
    List<Row> rows = new ArrayList<>();
    try (LocalCluster cluster =
        LocalCluster.start(MEMBERS, programs.balsa(0, List.of()), directory)) {
      KubernetesLoad load = new KubernetesLoad(cluster);
      long previousRevision = 1;
      for (int period = 1; period <= PERIODS; period++) {
        long revision = revision(cluster);
        Map<Figure, Double> figures = measure(cluster, load, previousRevision, length);
        previousRevision = revision;
        Row row = new Row().add("period", "period", period);
        figures.forEach((figure, value) -> row.add(figure.key, figure.heading, value, 1));
        // Some of these updates fail, because their member is down.
        try (var _ =
            LoadGenerator.openLoop(rate, i -> load.update(cluster.client(i % MEMBERS + 1)))) {
          row.add("fault", "then", injectFault(cluster, period));
        }
        requireEqualStores(cluster);
        periods.add(figures);
        rows.add(row);
        progress("%d of %d: %s".formatted(period, PERIODS, row.values()));
      }
    }
    print(rows);
    List<Figure> growing = Stream.of(Figure.values()).filter(each -> grows(each, periods)).toList();
    growing.forEach(figure -> progress("This figure has not leveled off: " + figure.heading));
    return growing.isEmpty();
  }

  /** Measures one period, in which the store is compacted as Kubernetes does: a period behind. */
  private Map<Figure, Double> measure(
      LocalCluster cluster, KubernetesLoad load, long compactRevision, Duration length)
      throws IOException, InterruptedException {
    EtcdClient client = cluster.client(SURVIVOR);
    var grant = LeaseGrantRequest.newBuilder().setTTL(length.toSeconds() * 3 / 2 + 30).build();
    long lease = client.call(Rpc.LEASE_GRANT, grant).getID();
    var compaction = CompactionRequest.newBuilder().setRevision(compactRevision).build();
    CompletableFuture<?> compacted =
        CompletableFuture.runAsync(
            () -> client.call(Rpc.COMPACT, compaction),
            CompletableFuture.delayedExecutor(length.toMillis() / 2, TimeUnit.MILLISECONDS));
    Measurement updates;
    try (LoadGenerator events =
        LoadGenerator.openLoop(EVENTS_PER_SECOND, i -> putEvent(client, lease, i))) {
      updates = load.openLoop(rate, length);
      events.requireSuccess();
    }
    compacted.join();
    ProcessHandle process = cluster.process(SURVIVOR).process().toHandle();
    long diskBytes = 0;
    for (LocalMember member : cluster.members()) {
      diskBytes = Math.max(diskBytes, ProcessUsage.diskBytes(member.dataDirectory().toFile()));
    }
    return new EnumMap<>(
        Map.of(
            Figure.P50, updates.micros(50) / 1e3,
            Figure.P99, updates.micros(99) / 1e3,
            Figure.MEMORY, ProcessUsage.anonymousMebibytes(process),
            Figure.DISK, (double) diskBytes / (1 << 20),
            Figure.DESCRIPTORS, ProcessUsage.descriptors(process)));
  }

  private static CompletableFuture<?> putEvent(EtcdClient client, long lease, int number) {
    String key = "/registry/events/" + lease + "/" + number;
    return client.callAsync(Rpc.PUT, KvRequests.put(key, EVENT).setLease(lease).build());
  }

  /** Injects the fault that ends a period, waits for the recovery, and describes the fault. */
  private static String injectFault(LocalCluster cluster, int period)
      throws IOException, InterruptedException {
    if (period == 1) {
      for (long id : cluster.ids()) {
        ChildProcess process = cluster.detach(id);
        process.terminate();
        process.awaitExit();
        cluster.start(id);
        cluster.awaitLeader();
      }
      return "rolling restart";
    }
    long victim = period / 2 % 2 + 1L;
    long leader = period % 2 == 0 ? victim : SURVIVOR;
    var transfer = TransferLeadershipRequest.newBuilder().setTo(leader).build();
    if (cluster.awaitLeader() != leader) {
      cluster.client(cluster.awaitLeader()).call(AdminRpc.TRANSFER_LEADERSHIP, transfer);
    }
    cluster.kill(victim);
    cluster.awaitLeader();
    cluster.start(victim);
    cluster.awaitLeader();
    return "kill -9 of " + victim + (victim == leader ? ", the leader" : "");
  }

  private static long revision(LocalCluster cluster) {
    return cluster
        .client(SURVIVOR)
        .call(Rpc.RANGE, TextRequests.get("any"))
        .getHeader()
        .getRevision();
  }

  private static void requireEqualStores(LocalCluster cluster)
      throws IOException, InterruptedException {
    var request = HashKVRequest.newBuilder().setRevision(revision(cluster)).build();
    cluster.awaitLeader();
    List<Integer> hashes =
        cluster.ids().parallelStream()
            .map(id -> cluster.client(id).call(Rpc.HASH_KV, request).getHash())
            .toList();
    if (Set.copyOf(hashes).size() > 1) {
      throw new IOException("the members' stores have different hashes: " + hashes);
    }
  }

  private static boolean grows(Figure figure, List<Map<Figure, Double>> periods) {
    double before = median(figure, periods.subList(PERIODS / 3, PERIODS * 2 / 3));
    double last = median(figure, periods.subList(PERIODS * 2 / 3, PERIODS));
    return Double.isNaN(last / before) || last > before * figure.growthMax;
  }

  private static double median(Figure figure, List<Map<Figure, Double>> periods) {
    Samples samples = new Samples();
    for (int i = 0; i < periods.size(); i++) {
      samples.add(i, periods.get(i).getOrDefault(figure, Double.NaN));
    }
    return samples.median();
  }
}
