package dev.balsa.bench.etcd;

import static dev.balsa.bench.etcd.Metric.NO_TARGET;

import dev.balsa.bench.etcd.Comparison.Server;
import dev.balsa.bench.framework.BarChart;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.ChartOption;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.faults.LocalCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures new clusters of etcd and Balsa from their first request on. */
@Command(
    name = "first-minute",
    sortOptions = false,
    description = {
      "Compares new clusters of 'balsa etcd' and etcd, before and after warm-up.",
      "Each part starts three new members that sync every write. A figure is cold if it includes"
          + " the time in which Balsa's JVMs compile, and warm if it follows 30 seconds of load."
          + " The load generator warms up first, on other clusters. A round takes less than four"
          + " minutes. Use an otherwise idle Linux machine."
    })
public final class FirstMinuteBench extends Benchmark {
  private static final int MEMBERS = 3;
  private static final int CLIENTS = 64;
  private static final int RESTARTS = 3;
  private static final Duration LOAD = Duration.ofSeconds(4);
  private static final KvLoad.Request PUT = KvLoad.put(KvLoad.VALUE);

  /** The seconds of a new cluster, counted from 1, in which one client's puts are measured. */
  private record Interval(int first, int last, Metric metric) {}

  private static final List<Interval> INTERVALS =
      List.of(
          new Interval(1, 1, Metric.rate("F1", "cold: puts/s, 1 client, second 1", NO_TARGET)),
          new Interval(2, 2, Metric.rate("F2", "cold: puts/s, 1 client, second 2", NO_TARGET)),
          new Interval(3, 3, Metric.rate("F3", "cold: puts/s, 1 client, second 3", NO_TARGET)),
          new Interval(4, 4, Metric.rate("F4", "cold: puts/s, 1 client, second 4", NO_TARGET)),
          new Interval(5, 5, Metric.rate("F5", "cold: puts/s, 1 client, second 5", 1)),
          new Interval(6, 10, Metric.rate("F6", "cold: puts/s, 1 client, seconds 6-10", 1)),
          new Interval(11, 20, Metric.rate("F7", "cold: puts/s, 1 client, seconds 11-20", 1)),
          new Interval(21, 23, Metric.rate("F8", "cold: puts/s, 1 client, seconds 21-23", 1)));
  private static final Metric EVENTS_OF_ONE =
      Metric.rate("F9", "cold: events/s, 1 writer, seconds 1-4", 1);
  private static final Metric EVENTS_OF_MANY =
      Metric.rate("F10", "cold: events/s, 16 writers, seconds 1-4", 2);
  private static final Metric PUTS = Metric.rate("F11", "warm: puts/s, 64 clients", 3);
  private static final Metric READS =
      Metric.rate("F12", "warm: linearizable reads/s, 64 clients", 3);
  private static final Metric MIXED =
      Metric.rate("F13", "warm: 95 % reads, calls/s, 64 clients", 3);
  private static final Metric MEMORY = Metric.cost("F14", "warm: MiB of three members (PSS)", 3.5);
  private static final Metric RESTART = Metric.cost("F15", "cold: ms from restart to a read", 5);
  private static final Metric CHECKS =
      Metric.rate("F16", "cold: check perf, checks passed of 4", 1);
  private static final Metric DEVIATION =
      Metric.cost("F17", "cold: check perf, standard deviation, µs", NO_TARGET);
  private static final Metric SLOWEST =
      Metric.cost("F18", "cold: check perf, slowest request, µs", NO_TARGET);

  private enum Part {
    CALLS,
    WATCHES,
    RESTART,
    CHECK_PERF
  }

  @Mixin private final Programs programs = new Programs();

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      defaultValue = "CALLS,WATCHES,RESTART",
      description =
          "Measurements to run (default: ${DEFAULT-VALUE}). CHECK_PERF runs 'etcdctl check perf"
              + " --load m', which adds more than two minutes.")
  private List<Part> parts = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds = 1;

  @Mixin private final ChartOption chartOption = new ChartOption();

  private final Comparison comparison = new Comparison();

  /** Defaults to the working directory, because the temporary one may be in memory. */
  public FirstMinuteBench() {
    super(Path.of("."));
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--rounds", rounds, 1, 100);
    Connections.useOneThread();
    Path data = directory.resolve("cluster");
    List<Server> servers = List.of(Server.values());
    if (parts.contains(Part.CALLS) || parts.contains(Part.WATCHES)) {
      for (Server server : servers.reversed()) {
        progress("warming up the load generator on " + server);
        new Turn(server, 0, data).onNewCluster(1, FirstMinuteBench::warmUpGenerator);
      }
    }
    for (int round = 1; round <= rounds; round++) {
      for (Part part : parts) {
        for (Server server : round % 2 == 1 ? servers : servers.reversed()) {
          progress("round %d of %d: %s of %s".formatted(round, rounds, part, server));
          new Turn(server, round, data).measure(part);
        }
      }
    }
    print(comparison.rows());
    chartOption.write(chart());
    return true;
  }

  /**
   * Sends every kind of request, since the generator would otherwise compile it while measuring.
   */
  private static void warmUpGenerator(LocalCluster cluster)
      throws IOException, InterruptedException {
    Duration duration = Duration.ofSeconds(1);
    KvLoad.fill(cluster, KvLoad.KEYS);
    for (int i = 0; i < 2; i++) {
      WatchLoad.measure(cluster, i == 0 ? 16 : 1, Duration.ZERO, duration);
      KvLoad.measure(cluster, CLIENTS, KvLoad.mixed(80), duration.multipliedBy(2));
      KvLoad.measure(cluster, 1, PUT, duration);
    }
  }

  private BarChart chart() {
    BarChart bars =
        new BarChart(
            "The first minute of a new cluster",
            "Three members on one machine with %d processors, syncing every write. Cold figures include compilation."
                .formatted(Runtime.getRuntime().availableProcessors()));
    comparison.draw(bars, "One client", INTERVALS.stream().map(Interval::metric).toList());
    comparison.draw(bars, "100 watchers", List.of(EVENTS_OF_ONE, EVENTS_OF_MANY));
    comparison.draw(bars, "64 clients", List.of(PUTS, READS, MIXED));
    comparison.draw(bars, "Memory under load", List.of(MEMORY));
    comparison.draw(bars, "Restart of a follower", List.of(RESTART));
    comparison.draw(bars, "etcdctl check perf --load m", List.of(DEVIATION, SLOWEST));
    return bars;
  }

  @FunctionalInterface
  private interface Load {
    void run(LocalCluster cluster) throws IOException, InterruptedException;
  }

  /** The measurements of one server in one round. */
  private final class Turn {
    private final Server server;
    private final int round;
    private final Path data;

    Turn(Server server, int round, Path data) {
      this.server = server;
      this.round = round;
      this.data = data;
    }

    void measure(Part part) throws IOException, InterruptedException {
      switch (part) {
        case CALLS -> onNewCluster(MEMBERS, this::calls);
        case WATCHES -> {
          onNewCluster(MEMBERS, cluster -> watch(cluster, 1, EVENTS_OF_ONE));
          onNewCluster(MEMBERS, cluster -> watch(cluster, 16, EVENTS_OF_MANY));
        }
        case RESTART -> onNewCluster(MEMBERS, this::restart);
        case CHECK_PERF -> onNewCluster(MEMBERS, this::checkPerf);
      }
    }

    void onNewCluster(int members, Load load) throws IOException, InterruptedException {
      try (LocalCluster cluster = LocalCluster.start(members, programs.command(server), data)) {
        long start = System.nanoTime();
        long compiledMillis = compilationMillis();
        load.run(cluster);
        progress(
            "  the load generator compiled for %,d of %,d ms"
                .formatted(
                    compilationMillis() - compiledMillis, (System.nanoTime() - start) / 1_000_000));
      } finally {
        delete(data);
      }
    }

    private void calls(LocalCluster cluster) throws IOException, InterruptedException {
      try (Connections connections = new Connections(cluster);
          LoadGenerator load = KvLoad.start(connections, cluster.awaitLeader(), 1, PUT)) {
        for (Interval interval : INTERVALS) {
          Duration duration = Duration.ofSeconds(interval.last() - interval.first() + 1L);
          add(interval.metric(), load.measure(duration).perSecond());
        }
        load.requireSuccess();
      }
      KvLoad.fill(cluster, KvLoad.KEYS);
      KvLoad.measure(cluster, CLIENTS, KvLoad.mixed(80), LOAD.multipliedBy(2));
      add(
          MEMORY,
          Math.max(
              warm(cluster, KvLoad.get(false), READS),
              Math.max(warm(cluster, KvLoad.mixed(95), MIXED), warm(cluster, PUT, PUTS))));
    }

    /** Measures a rate, and returns the memory of the members at the end of the load. */
    private double warm(LocalCluster cluster, KvLoad.Request request, Metric metric)
        throws IOException, InterruptedException {
      // Keeps the store small. Otherwise the faster server would hold more history.
      KvRequests.compact(cluster.client(cluster.awaitLeader()));
      add(metric, KvLoad.measure(cluster, CLIENTS, request, LOAD).perSecond());
      return ProcessUsage.proportionalMebibytes(KvLoad.processes(cluster));
    }

    private void watch(LocalCluster cluster, int writers, Metric metric)
        throws IOException, InterruptedException {
      add(metric, WatchLoad.measure(cluster, writers, Duration.ZERO, LOAD).perSecond());
    }

    private void restart(LocalCluster cluster) throws IOException, InterruptedException {
      KvLoad.fill(cluster, KvLoad.KEYS);
      Samples millis = new Samples();
      for (int i = 0; i < RESTARTS; i++) {
        long follower = cluster.awaitLeader() % MEMBERS + 1;
        cluster.kill(follower);
        long start = System.nanoTime();
        cluster.start(follower);
        cluster.await(
            "the follower serves a linearizable read",
            () -> KvRequests.count(cluster.client(follower), KvLoad.key(0)) == 1);
        millis.add(i, (System.nanoTime() - start) / 1e6);
      }
      add(RESTART, millis.median());
    }

    private void checkPerf(LocalCluster cluster) throws IOException {
      PerfCheck check = PerfCheck.run(programs.etcdctl(), cluster);
      check.verdicts().forEach(verdict -> progress("  " + verdict));
      add(CHECKS, (double) check.passed());
      add(DEVIATION, check.deviationSeconds() * 1e6);
      add(SLOWEST, check.slowestSeconds() * 1e6);
    }

    private void add(Metric metric, double value) {
      comparison.add(server, round, metric, value);
      progress(metric.describe(value));
    }
  }

  private static long compilationMillis() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
  }
}
