package dev.balsa.bench.etcd;

import dev.balsa.bench.etcd.Comparison.Server;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.run.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs etcd and Balsa alternately under the same load. */
@Command(
    name = "etcd",
    sortOptions = false,
    description = {
      "Compares 'balsa etcd' with etcd: requests, watches, failover and restart.",
      "Runs each server in turn as separate processes, with every write synced to disk."
          + " Three rounds take 15 minutes and require 12 GB of memory. Use an otherwise idle"
          + " machine."
    })
public final class EtcdBench extends Benchmark {
  private static final int MEMBERS = 3;
  private static final int FAILOVERS = 3;

  private enum Part {
    CALLS,
    FAILOVER,
    RESTART
  }

  @Mixin private final Programs programs = new Programs();

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      defaultValue = "CALLS,FAILOVER,RESTART",
      description = "Measurements to run (default: ${DEFAULT-VALUE}).")
  private List<Part> parts = List.of();

  @Option(
      names = "--faults",
      paramLabel = "FAULTS",
      description =
          "Comma-separated faults to inject into the leader in the FAILOVER measurement: "
              + Fault.NAMES
              + " (default: ${DEFAULT-VALUE}).")
  private String faultNames = "kill-leader";

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds = 4;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description = "Warm-up time in seconds for each new cluster (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds = 30;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys for the restart measurement (default: ${DEFAULT-VALUE}).")
  private int keys = 1_000_000;

  private final Comparison comparison = new Comparison();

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
    Connections.useOneThread();
    List<Fault> faults = Fault.parse(faultNames, MEMBERS);
    List<Server> servers = List.of(Server.values());
    Path data = directory.resolve("cluster");
    for (int round = 1; round <= rounds; round++) {
      for (Part part : parts) {
        for (Server server : round % 2 == 1 ? servers : servers.reversed()) {
          progress("round %d of %d: %s of %s".formatted(round, rounds, part, server));
          MemberCommand command = programs.command(server);
          switch (part) {
            case CALLS -> addResults(server, round, calls(command, data));
            case RESTART -> addResults(server, round, restart(server, data));
            case FAILOVER -> {
              for (Fault fault : faults) {
                if (server == Server.BALSA || Failover.SUPPORTED_BY_ETCD.contains(fault)) {
                  addResults(server, round, failover(command, data, fault));
                } else {
                  progress("  skipped " + fault + ", which works only with Balsa");
                }
              }
            }
          }
        }
      }
    }
    print(comparison.rows());
    return true;
  }

  private void addResults(Server server, int round, Map<Metric, Double> results)
      throws IOException {
    for (Metric metric : results.keySet().stream().sorted(Metric.ORDER).toList()) {
      double value = results.getOrDefault(metric, Double.NaN);
      if (Double.isNaN(value) || value == 0) {
        throw new IOException(
            "no result for '" + metric.title() + "'; increase --seconds, and run on Linux");
      }
      comparison.add(server, round, metric, value);
      progress(metric.describe(value));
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

  private Map<Metric, Double> calls(MemberCommand command, Path data)
      throws IOException, InterruptedException {
    try (LocalCluster cluster = LocalCluster.start(MEMBERS, command, data)) {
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
    } finally {
      delete(data);
    }
  }

  private static Map<Metric, Double> failover(MemberCommand command, Path data, Fault fault)
      throws IOException, InterruptedException {
    try (LocalCluster cluster =
        Failover.REQUIRE_PROXIES.contains(fault)
            ? LocalCluster.createWithProxies(MEMBERS, command, data)
            : LocalCluster.create(MEMBERS, command, data)) {
      cluster.startAll();
      Samples clusterMillis = new Samples();
      Samples clientMillis = new Samples();
      for (int i = 0; i < FAILOVERS; i++) {
        Stalls stalls = Failover.measure(cluster, fault);
        clusterMillis.add(i, stalls.clusterMillis());
        clientMillis.add(i, stalls.clientMillis());
      }
      return Map.of(
          Metric.clusterStall(fault),
          clusterMillis.median(),
          Metric.clientStall(fault),
          clientMillis.median());
    } finally {
      delete(data);
    }
  }

  private Map<Metric, Double> restart(Server server, Path data)
      throws IOException, InterruptedException {
    MemberCommand command = programs.command(server);
    try (LocalCluster cluster = LocalCluster.start(1, command, data);
        Connections connections = new Connections(cluster)) {
      KvLoad.fill(cluster, keys);
      double peak = ProcessUsage.peakMebibytes(cluster.process(1).process().toHandle());
      cluster.kill(1);
      long start = System.nanoTime();
      cluster.start(1);
      cluster.awaitLeader();
      double millis = (System.nanoTime() - start) / 1e6;
      long found = KvRequests.count(connections.open(1), "1");
      if (found != keys) {
        throw new IOException(
            "the member has " + found + " of " + keys + " keys after its restart");
      }
      return Map.of(Metric.S12, millis, Metric.S13, peak);
    } finally {
      delete(data);
    }
  }
}
