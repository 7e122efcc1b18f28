package dev.balsa.bench.store;

import static dev.balsa.bench.store.StoreDriver.threadCpuNanos;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.StoreShape;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the key-value store alone: no log, no network, one thread. */
@Command(
    name = "store",
    description = {
      "Measures the store's CPU, memory and snapshot cost, in memory and with tables.",
      "The first table has the costs per key of a store in memory, as CPU time of the single"
          + " worker thread. A java.util.TreeMap, which keeps no history, receives the same puts.",
      "The second table compares a store in memory with one in tables, during random overwrites"
          + " with 64 MiB of history. Its times include snapshots, merges, cleaning and garbage"
          + " collection."
    })
public final class StoreBench extends Benchmark {
  private static final StoreLimits LIMITS =
      StoreLimits.DEFAULT.withStoreBytes(1L << 50).withHistoryBytes(StoreLimits.HISTORY_UNLIMITED);
  private static final int BATCH = 1000;

  @Mixin private final StoreShape.Options shapes = new StoreShape.Options();

  @Option(
      names = "--queue",
      paramLabel = "N",
      description = "Number of elements in the queue, at least 1000 (default: ${DEFAULT-VALUE}).")
  private int queueLength = 1_000_000;

  @Option(
      names = "--kubernetes",
      description = "Use 42-byte keys with long common prefixes instead of random 8-byte keys.")
  private boolean kubernetes;

  private Row results = new Row();
  private Store store = new Store();

  @Override
  protected boolean run(Path directory) throws IOException {
    Check.range("--queue", queueLength, BATCH, 10_000_000);
    for (StoreShape shape : shapes.list()) {
      long fitting = Runtime.getRuntime().maxMemory() / (3L * shape.valueBytes() + 700);
      Check.range("the number of keys, with this heap,", shape.keys(), BATCH, fitting);
    }
    List<Row> costs = new ArrayList<>();
    List<Row> comparison = new ArrayList<>();
    for (StoreShape shape : shapes.list()) {
      results = new Row().add("store", "store", shape.toString());
      measureCosts(shape.keys(), shape.valueBytes(), directory);
      costs.add(results);
      store = new Store();
      progress("overwriting " + shape + " in memory and in tables");
      comparison.addAll(StoreComparison.overwrites(shape, this::key, directory));
    }
    progress("emptying a queue in memory and in tables");
    comparison.addAll(StoreComparison.queue(queueLength, directory));
    printTransposed(costs);
    if (!json()) {
      print("");
    }
    print(comparison);
    return true;
  }

  private void measureCosts(int keys, int bytes, Path directory) throws IOException {
    Bytes value = Bytes.wrap(new byte[bytes]);
    measureTreeMap(keys, value);
    double emptyBytes = heapBytes();
    IntFunction<Bytes> put = number -> Commands.encode(PutRequest.of(key(number), value), LIMITS);
    report("createMicros", "put of a new key, µs", micros(keys, put, this::apply));
    measureSnapshot(directory.resolve("snapshot"));
    long filled = store.revision();
    apply(Commands.encode(new CompactionRequest(filled), LIMITS));
    double filledBytes = heapBytes();
    int payload = key(0).length() + bytes;
    report(
        "pairOverheadBytes",
        "heap overhead per key, bytes",
        (filledBytes - emptyBytes) / keys - payload);
    report("overwriteMicros", "put of an existing key, µs", micros(keys, put, this::apply));
    report(
        "revisionOverheadBytes",
        "heap overhead per old revision, bytes",
        (heapBytes() - filledBytes) / keys - payload);
    report(
        "readMicros",
        "read of one key, µs",
        micros(keys, this::key, key -> store.range(RangeRequest.of(key))));
    report(
        "oldReadMicros",
        "read at an old revision, µs",
        micros(
            keys / 20,
            number -> key(20 * number),
            key -> store.range(RangeRequest.of(key).at(filled))));
  }

  private void measureTreeMap(int keys, Bytes value) {
    Map<Bytes, byte[]> map = new TreeMap<>();
    Consumer<Bytes> put = key -> map.put(key, value.toArray());
    report("treeMapCreateMicros", "TreeMap: put of a new key, µs", micros(keys, this::key, put));
    report(
        "treeMapOverwriteMicros",
        "TreeMap: put of an existing key, µs",
        micros(keys, this::key, put));
    Check.that(map.size() == keys, "the keys differ");
  }

  private void measureSnapshot(Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file);
        InputStream in = Files.newInputStream(file)) {
      long start = threadCpuNanos();
      store.freeze().writeTo(out);
      report("snapshotSeconds", "writing a snapshot, s", (threadCpuNanos() - start) / 1e9);
      store = new Store();
      start = threadCpuNanos();
      store.restore(in);
      report("restoreSeconds", "restoring it, s", (threadCpuNanos() - start) / 1e9);
    }
  }

  /** Returns the mean time of a step, excluding the time to create its input. */
  private static double micros(int steps, IntFunction<Bytes> input, Consumer<Bytes> step) {
    long nanos = 0;
    for (int done = 0; done < steps; done += BATCH) {
      List<Bytes> batch =
          IntStream.range(done, Math.min(steps, done + BATCH)).mapToObj(input).toList();
      long start = threadCpuNanos();
      batch.forEach(step);
      nanos += threadCpuNanos() - start;
    }
    return nanos / 1e3 / steps;
  }

  private void apply(Bytes command) {
    store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
  }

  private Bytes key(int number) {
    long random = new SplittableRandom(number).nextLong();
    return kubernetes
        ? Bytes.utf8(
            "/registry/pods/ns-"
                + (100 + number % 900)
                + "/pod-"
                + HexFormat.of().toHexDigits(random))
        : new ByteWriter(Long.BYTES).anyLong(random).written();
  }

  private void report(String key, String heading, double value) {
    progress("measured: " + heading);
    results.add(key, heading, value, 2);
  }

  /** The serial collector leaves some garbage in place in three of four full collections. */
  static long heapBytes() {
    for (int i = 0; i < 4; i++) {
      System.gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
