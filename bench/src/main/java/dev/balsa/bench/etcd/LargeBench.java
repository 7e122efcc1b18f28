package dev.balsa.bench.etcd;

import dev.balsa.bench.etcd.Comparison.Server;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Fills, reads and restarts one member of each {@link Kind} in turn. */
@Command(
    name = "large",
    sortOptions = false,
    description = {
      "Compares the memory, restart time and CPU time of a large store with etcd's.",
      "Runs one member at a time: etcd, 'balsa etcd' with a heap that holds the whole store, and"
          + " 'balsa etcd' with its defaults, which keep the store in tables. Keys have 48 bytes"
          + " and are written in random order; the first half warms up the member."
          + " Memory excludes mapped files and the page cache."
          + " A run takes about 6 minutes and requires Linux and 6 GB of memory."
    })
public final class LargeBench extends Benchmark {
  private static final TableMetric EMPTY_MEMORY = TableMetric.of("memory without data, MiB");
  private static final TableMetric PUT =
      TableMetric.of("CPU of a put, µs").ofInMemory(1.15).ofEtcd(1);
  private static final TableMetric PUT_P99 = TableMetric.of("p99 of a write request, ms");
  private static final TableMetric GET =
      TableMetric.of("CPU of a get of any key, µs").ofInMemory(2).ofEtcd(0.6);
  private static final TableMetric WATCHED_PUT =
      TableMetric.of("CPU of an overwrite with 4 prev_kv watchers, µs");
  private static final TableMetric WATCH_LAG =
      TableMetric.of("last overwrite to its last event, ms").atMost(1000);
  private static final TableMetric MEMORY =
      TableMetric.of("memory after the loads, MiB").ofInMemory(0.3).ofEtcd(0.8);
  private static final TableMetric RESTART =
      TableMetric.of("kill -9 to a read, s").ofInMemory(0.3).ofEtcd(0.5);
  private static final TableMetric RESTART_RATIO =
      TableMetric.of("the same, divided by that without data").atMost(1.7);

  private static final int CLIENTS = 64;
  private static final int RANGE_CLIENTS = 4;
  private static final int WATCHERS = 4;

  /** Smaller values are written ten at a time, and read in longer ranges. */
  private static final int LARGE_VALUE_BYTES = 1024;

  private enum Kind {
    ETCD,
    IN_MEMORY,
    TABLES
  }

  @Mixin private final Programs programs = new Programs();
  @Mixin private final StoreShape.Options shapes = new StoreShape.Options();

  @Option(
      names = "--kinds",
      paramLabel = "KIND",
      split = ",",
      defaultValue = "ETCD,IN_MEMORY,TABLES",
      description = "Members to run (default: ${DEFAULT-VALUE}).")
  private List<Kind> kinds = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Duration of each read load, and of its warm-up, in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds = 3;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      description = "Number of restarts of which to take the median (default: ${DEFAULT-VALUE}).")
  private int restarts = 1;

  /** Defaults to the working directory, because the temporary one may be in memory. */
  public LargeBench() {
    super(Path.of("."));
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--seconds", seconds, 1, 60);
    Check.range("--restarts", restarts, 1, 100);
    Connections.useOneThread();
    List<Row> rows = new ArrayList<>();
    Path data = directory.resolve("cluster");
    for (StoreShape shape : shapes.list()) {
      Map<TableMetric, Map<Kind, Double>> results = new LinkedHashMap<>();
      for (Kind kind : kinds) {
        progress(shape + ": " + kind);
        try (LocalCluster cluster = LocalCluster.start(1, command(kind, shape), data)) {
          new Run(cluster, kind, shape, results).measure();
        } finally {
          delete(data);
        }
      }
      results.forEach((metric, values) ->
          rows.add(
              metric.row(
                  shape.toString(),
                  values.getOrDefault(Kind.ETCD, Double.NaN),
                  values.getOrDefault(Kind.IN_MEMORY, Double.NaN),
                  values.getOrDefault(Kind.TABLES, Double.NaN))));
    }
    print(rows);
    return true;
  }

  private MemberCommand command(Kind kind, StoreShape shape) {
    // This exceeds the store with its history. The heap must hold it twice, for snapshots.
    long storeMib = ((shape.totalBytes() + 512L * shape.keys()) * 5 / 4) >> 20;
    return switch (kind) {
      case ETCD -> programs.command(Server.ETCD, List.of("--snapshot-count=10000"));
      case IN_MEMORY ->
          programs.command(
              Server.BALSA,
              List.of("--store-memory-bytes=" + (storeMib + 1) + "MiB"),
              "-Xmx" + (3 * storeMib + 1024) + "m");
      case TABLES -> programs.command(Server.BALSA);
    };
  }

  /** The measurements of one member. */
  private final class Run {
    private final LocalCluster cluster;
    private final Kind kind;
    private final StoreShape shape;
    private final Map<TableMetric, Map<Kind, Double>> results;
    private final Dataset dataset;
    private final boolean largeValues;

    Run(
        LocalCluster cluster,
        Kind kind,
        StoreShape shape,
        Map<TableMetric, Map<Kind, Double>> results) {
      this.cluster = cluster;
      this.kind = kind;
      this.shape = shape;
      this.results = results;
      dataset = new Dataset(shape);
      largeValues = shape.valueBytes() >= LARGE_VALUE_BYTES;
    }

    void measure() throws IOException, InterruptedException {
      double emptyRestart = restartSeconds();
      report(EMPTY_MEMORY, memory());
      try (Connections connections = new Connections(cluster)) {
        EtcdClient client = connections.open(1);
        int warmUp = shape.keys() / 2;
        write(client, 0, warmUp);
        double before = cpuSeconds();
        Histogram nanos = write(client, warmUp, shape.keys());
        report(PUT, (cpuSeconds() - before) * 1e6 / (shape.keys() - warmUp));
        report(PUT_P99, nanos.getValueAtPercentile(99) / 1e6);
        report(GET, readMicros(connections, CLIENTS, 1));
        int count = largeValues ? 100 : 500;
        report(
            TableMetric.of("CPU of a range of " + count + ", ms").ofEtcd(1.25),
            readMicros(connections, RANGE_CLIENTS, count) / 1e3);
        measureWatchers(connections, client);
      }
      report(MEMORY, memory());
      double restart = restartSeconds();
      dataset.checkCount(cluster.client(1));
      dataset.read(cluster.client(1), 0, 100).join();
      report(RESTART, restart);
      report(RESTART_RATIO, restart / emptyRestart);
    }

    /** Writes a range of positions, and returns the latencies in nanoseconds. */
    private Histogram write(EtcdClient client, int from, int to) {
      Histogram nanos = new SynchronizedHistogram(3);
      int batch = largeValues ? 1 : 10;
      LoadGenerator.sendAll(
          Math.ceilDiv(to - from, batch),
          CLIENTS,
          i -> {
            long start = System.nanoTime();
            int first = from + i * batch;
            return dataset
                .write(client, first, Math.min(to, first + batch), position -> position)
                .thenRun(() -> nanos.recordValue(System.nanoTime() - start));
          });
      return nanos;
    }

    private double readMicros(Connections connections, int clients, int count)
        throws IOException, InterruptedException {
      KvLoad.Request read =
          client ->
              dataset.read(
                  client, ThreadLocalRandom.current().nextInt(shape.keys() - count), count);
      try (LoadGenerator load = KvLoad.start(connections, 1, clients, read)) {
        Thread.sleep(ofSeconds(seconds));
        Measurement measured = load.measure(ofSeconds(seconds), KvLoad.processes(cluster));
        load.requireSuccess();
        return measured.cpuMicros();
      }
    }

    /** Overwrites the oldest tenth of the keys, whose previous values are in no cache. */
    private void measureWatchers(Connections connections, EtcdClient client)
        throws IOException, InterruptedException {
      List<CountingWatch> watches =
          Stream.generate(() -> new CountingWatch(connections.open(1), Dataset.PREFIX))
              .limit(WATCHERS)
              .toList();
      for (CountingWatch watch : watches) {
        watch.created().join();
      }
      int count = shape.keys() / 10;
      double before = cpuSeconds();
      write(client, 0, count);
      long written = System.nanoTime();
      cluster.await(
          "the watchers have all events",
          () -> watches.stream().allMatch(watch -> watch.events() == count));
      double lagMillis = (System.nanoTime() - written) / 1e6;
      report(WATCHED_PUT, (cpuSeconds() - before) * 1e6 / count);
      report(WATCH_LAG, lagMillis);
    }

    private double restartSeconds() throws IOException, InterruptedException {
      Samples samples = new Samples();
      for (int i = 0; i < restarts; i++) {
        cluster.kill(1);
        long start = System.nanoTime();
        cluster.start(1);
        cluster.awaitLeader();
        samples.add(i, (System.nanoTime() - start) / 1e9);
      }
      return samples.median();
    }

    private double cpuSeconds() throws IOException {
      return ProcessUsage.cpuSeconds(KvLoad.processes(cluster));
    }

    private double memory() throws IOException {
      return ProcessUsage.anonymousMebibytes(cluster.process(1).process().toHandle());
    }

    private void report(TableMetric metric, double value) throws IOException {
      if (Double.isNaN(value)) {
        throw new IOException(
            "no result for '" + metric.title() + "'; increase --seconds, and run on Linux");
      }
      progress("  %,10.2f  %s".formatted(value, metric.title()));
      results.computeIfAbsent(metric, _ -> new EnumMap<>(Kind.class)).put(kind, value);
    }
  }
}
