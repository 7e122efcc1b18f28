package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.BenchClients;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
          + " With values below 1 KiB, it also overwrites half of the keys with single puts, and"
          + " then lists ranges in pages at the revision before those puts."
          + " Memory excludes mapped files and the page cache."
          + " A run takes about 10 minutes and requires Linux and 6 GB of memory."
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
  private static final TableMetric SMALL_PUT =
      TableMetric.of("CPU of a single overwrite, with background work, µs");
  private static final TableMetric SMALL_PUT_RATE = TableMetric.of("single overwrites per second");
  private static final TableMetric PAST_PAGE =
      TableMetric.of("CPU of a page of 500 at a past revision, ms");
  private static final TableMetric PAST_PAGE_TIME =
      TableMetric.of("mean latency of such a page, ms");
  private static final TableMetric MEMORY =
      TableMetric.of("memory after the loads, MiB").ofInMemory(0.3).ofEtcd(0.8);
  private static final TableMetric RESTART =
      TableMetric.of("kill -9 to a read, s").ofInMemory(0.3).ofEtcd(0.5);
  private static final TableMetric RESTART_RATIO =
      TableMetric.of("the same, divided by that without data").atMost(1.7);

  private static final int CLIENTS = 64;
  private static final int RANGE_CLIENTS = 4;
  private static final int WATCHERS = 4;
  private static final int PAGE_KEYS = 500;
  private static final int LIST_KEYS_MAX = 10_000;

  /** Each list reads a different range, so that none profits from what an earlier one cached. */
  private static final int LISTS = 20;

  /** A member is idle if it uses less than a tenth of a core for this long. */
  private static final Duration IDLE_TIME = Duration.ofSeconds(1);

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
    BenchClients.useOneThread();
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
    int quarters = shape.valueBytes() >= LARGE_VALUE_BYTES ? 5 : 7;
    long storeMib = ((shape.totalBytes() + 512L * shape.keys()) * quarters / 4) >> 20;
    return switch (kind) {
      case ETCD -> programs.etcd(List.of("--snapshot-count=10000"));
      case IN_MEMORY ->
          programs.balsa(
              0,
              List.of("--store-memory-bytes=" + (storeMib + 1) + "MiB"),
              "-Xmx" + (3 * storeMib + 1024) + "m");
      case TABLES -> programs.balsa(0, List.of());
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
      try (BenchClients connections = new BenchClients(cluster)) {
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
      if (!largeValues) {
        measureHistory();
      }
    }

    /** Runs last, so that its history does not count toward the memory and the restart. */
    private void measureHistory() throws IOException, InterruptedException {
      try (BenchClients connections = new BenchClients(cluster)) {
        EtcdClient client = connections.open(1);
        RangeRequest any = RangeRequest.newBuilder().setKey(Dataset.key(0)).build();
        long revision = client.call(Rpc.RANGE, any).getHeader().getRevision();
        Dataset past = dataset.copy();
        measureSmallPuts(client);
        measureLists(client, past, revision);
      }
    }

    /** Overwrites half of the keys. The first third of the puts warms up the restarted member. */
    private void measureSmallPuts(EtcdClient client) throws IOException, InterruptedException {
      int warmUp = shape.keys() / 6;
      int count = shape.keys() / 2 - warmUp;
      write(client, 0, warmUp, 1);
      double before = cpuSecondsWhenIdle();
      long start = System.nanoTime();
      write(client, warmUp, warmUp + count, 1);
      double perSecond = count * 1e9 / (System.nanoTime() - start);
      report(SMALL_PUT, (cpuSecondsWhenIdle() - before) * 1e6 / count);
      report(SMALL_PUT_RATE, perSecond);
    }

    /** The first half of the lists warms up the member. */
    private void measureLists(EtcdClient client, Dataset past, long revision) throws IOException {
      int stride = shape.keys() / LISTS;
      int keys = Math.min(stride, LIST_KEYS_MAX);
      for (int i = 0; i < LISTS / 2; i++) {
        past.list(client, revision, i * stride, keys, PAGE_KEYS);
      }
      double before = cpuSeconds();
      long start = System.nanoTime();
      for (int i = LISTS / 2; i < LISTS; i++) {
        past.list(client, revision, i * stride, keys, PAGE_KEYS);
      }
      double millis = (System.nanoTime() - start) / 1e6;
      int pages = LISTS / 2 * Math.ceilDiv(keys, PAGE_KEYS);
      report(PAST_PAGE, (cpuSeconds() - before) * 1e3 / pages);
      report(PAST_PAGE_TIME, millis / pages);
    }

    /** Waits for spills and merges, which the API does not report, to finish. */
    private double cpuSecondsWhenIdle() throws IOException, InterruptedException {
      double now = cpuSeconds();
      for (int i = 0; i < 120; i++) {
        double before = now;
        Thread.sleep(IDLE_TIME);
        now = cpuSeconds();
        if (now - before < 0.1 * IDLE_TIME.toSeconds()) {
          return now;
        }
      }
      throw new IOException("the member is still busy two minutes after the last write");
    }

    /** Writes a range of positions, and returns the latencies in nanoseconds. */
    private Histogram write(EtcdClient client, int from, int to) {
      return write(client, from, to, largeValues ? 1 : 10);
    }

    private Histogram write(EtcdClient client, int from, int to, int batch) {
      Histogram nanos = new SynchronizedHistogram(3);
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

    private double readMicros(BenchClients connections, int clients, int count)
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
    private void measureWatchers(BenchClients connections, EtcdClient client)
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
