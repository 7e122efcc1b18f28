package dev.balsa.bench.etcd;

import dev.balsa.bench.etcd.Comparison.Server;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs etcd and Balsa alternately under the same load. */
@Command(
    name = "etcd",
    sortOptions = false,
    description = {
      "Compares 'balsa etcd' with etcd: requests, watches, failover and restart.",
      "The two alternate as real processes, and both sync every write. Three rounds take 15 minutes"
          + " and 12 GB of memory. Nothing else should run on the machine."
    })
public final class EtcdBench extends Benchmark {
  private static final int FAILOVERS = 3;
  private static final List<String> FLAGS =
      List.of("--quota-backend-bytes=-1", "--log-level=error");

  /** Makes the quota, which follows the heap size, large enough for a million keys. */
  private static final String FULL_MEMBER_HEAP = "-Xmx2200m";

  private enum Part {
    CALLS,
    FAILOVER,
    RESTART
  }

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "The etcd executable (default: ${DEFAULT-VALUE}).")
  private String etcd = "etcd";

  @Option(
      names = "--balsa",
      paramLabel = "PROGRAM",
      description = "Balsa's launcher (default: ${DEFAULT-VALUE}).")
  private String balsa = CHECKOUT.resolve("balsa").toString();

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      defaultValue = "CALLS,FAILOVER,RESTART",
      description = "What to measure (default: ${DEFAULT-VALUE}).")
  private List<Part> parts = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Repetitions (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Length of each measurement (default: ${DEFAULT-VALUE}).")
  private int seconds = 4;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Seconds of load on a new cluster before measuring (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds = 30;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Keys in the member that restarts (default: ${DEFAULT-VALUE}).")
  private int keys = 1_000_000;

  /** Defaults to the working directory, because the temporary one may be in memory. */
  public EtcdBench() {
    super(Path.of("."));
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--rounds", rounds, 1, 100);
    Check.range("--seconds", seconds, 1, 30);
    Check.range("--warm-up", warmUpSeconds, 1, 120);
    Check.range("--keys", keys, 1, 1_000_000);
    // The clients share the CPUs with the servers, and use the least CPU time on a single thread.
    System.setProperty("io.netty.eventLoopThreads", "1");
    Comparison comparison = new Comparison();
    List<Server> servers = List.of(Server.values());
    for (int round = 1; round <= rounds; round++) {
      for (Part part : parts) {
        for (Server server : round % 2 == 1 ? servers : servers.reversed()) {
          progress("round %d of %d: %s of %s".formatted(round, rounds, part, server));
          for (var result : measure(part, server, directory.resolve("cluster")).entrySet()) {
            Metric metric = result.getKey();
            if (Double.isNaN(result.getValue()) || result.getValue() == 0) {
              throw new IOException(
                  "no result for '" + metric.title + "'; increase --seconds, and run on Linux");
            }
            comparison.add(server, round, metric, result.getValue());
            progress(
                String.format(
                    Locale.ROOT, "  %-4s %,10.0f  %s", metric, result.getValue(), metric.title));
          }
        }
      }
    }
    print(comparison.rows());
    return true;
  }

  private Map<Metric, Double> measure(Part part, Server server, Path data)
      throws IOException, InterruptedException {
    MemberCommand command =
        MemberCommand.etcd(
            server == Server.ETCD ? List.of(etcd) : List.of(balsa, "etcd"),
            FLAGS,
            (process, _) -> {
              if (part == Part.RESTART) {
                process
                    .environment()
                    .merge(
                        "BALSA_JAVA_OPTS", FULL_MEMBER_HEAP, (given, heap) -> heap + " " + given);
              }
            });
    try (LocalCluster cluster = LocalCluster.start(part == Part.RESTART ? 1 : 3, command, data)) {
      return switch (part) {
        case CALLS -> calls(cluster);
        case FAILOVER -> failover(cluster);
        case RESTART -> restart(cluster);
      };
    } finally {
      delete(data);
    }
  }

  private void warmUp(LocalCluster cluster) throws IOException, InterruptedException {
    // Six loads, each of which takes one and a half times this duration.
    Duration duration = Duration.ofSeconds(warmUpSeconds).dividedBy(9);
    KvLoad.fill(cluster, KvLoad.KEYS);
    WatchLoad.measure(cluster, 1, duration);
    KvLoad.measure(cluster, 64, KvLoad.get(true), duration);
    for (int clients : List.of(256, 64, 4, 16)) {
      KvLoad.measure(cluster, clients, KvLoad.mixed(50), duration);
    }
  }

  private Map<Metric, Double> calls(LocalCluster cluster) throws IOException, InterruptedException {
    warmUp(cluster);
    Duration duration = Duration.ofSeconds(seconds);
    KvLoad.Request put = KvLoad.put(KvLoad.VALUE);
    Map<Metric, Double> results = new LinkedHashMap<>();
    results.put(Metric.S8, KvLoad.measure(cluster, 64, KvLoad.get(true), duration).perSecond());
    Measurement reads = KvLoad.measure(cluster, 64, KvLoad.get(false), duration);
    results.put(Metric.S7, reads.perSecond());
    results.put(Metric.S10, reads.cpuMicros());
    results.put(Metric.S9, KvLoad.measure(cluster, 64, KvLoad.mixed(95), duration).perSecond());
    results.put(Metric.S4, KvLoad.measure(cluster, 1, put, duration).micros(50));
    Measurement puts = KvLoad.measure(cluster, 64, put, duration);
    results.put(Metric.S1, puts.perSecond());
    results.put(Metric.S5, puts.micros(99));
    results.put(Metric.S6, puts.cpuMicros());
    results.put(Metric.S2, KvLoad.measure(cluster, 256, put, duration).perSecond());
    results.put(Metric.S14, WatchLoad.measure(cluster, 16, duration).perSecond());
    results.put(Metric.S15, WatchLoad.measure(cluster, 1, duration).micros(99));
    KvLoad.Request largePut = KvLoad.put(KvRequests.value(1024));
    results.put(Metric.S3, KvLoad.measure(cluster, 64, largePut, duration).perSecond());
    return results;
  }

  private static Map<Metric, Double> failover(LocalCluster cluster)
      throws IOException, InterruptedException {
    Samples first = new Samples();
    Samples all = new Samples();
    for (int i = 0; i < FAILOVERS; i++) {
      Failover.Result result = Failover.measure(cluster);
      first.add(i, result.firstMillis());
      all.add(i, result.allMillis());
    }
    return new TreeMap<>(Map.of(Metric.S11, first.median(), Metric.S11B, all.median()));
  }

  private Map<Metric, Double> restart(LocalCluster cluster)
      throws IOException, InterruptedException {
    KvLoad.fill(cluster, keys);
    double peak = ProcessUsage.peakMebibytes(cluster.process(1).process().toHandle());
    cluster.kill(1);
    long start = System.nanoTime();
    cluster.start(1);
    cluster.awaitLeader();
    double millis = (System.nanoTime() - start) / 1e6;
    try (Connections connections = new Connections(cluster)) {
      long found = KvRequests.count(connections.open(1), "1");
      if (found != keys) {
        throw new IOException(
            "the member has " + found + " of " + keys + " keys after its restart");
      }
    }
    return new TreeMap<>(Map.of(Metric.S12, millis, Metric.S13, peak));
  }
}
