package dev.balsa.bench.store;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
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
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the key-value store alone: no log, no network, one thread. */
@Command(
    name = "store",
    description = {
      "Measures the store's CPU, memory and snapshot cost per key.",
      "Times are the CPU time of the single worker thread. For comparison, a java.util.TreeMap,"
          + " which keeps no history, receives the same puts."
    })
public final class StoreBench extends Benchmark {
  private static final StoreLimits LIMITS =
      StoreLimits.DEFAULT.withStoreBytes(1L << 50).withHistoryBytes(StoreLimits.HISTORY_UNLIMITED);
  private static final int BATCH = 1000;

  @Option(
      names = "--keys",
      defaultValue = "1000000",
      description = "Number of keys, at least 1000 (default: ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--bytes",
      defaultValue = "256",
      description = "Value size in bytes, 0 to 65536 (default: ${DEFAULT-VALUE}).")
  private int bytes;

  @Option(
      names = "--kubernetes",
      description = "Use 42-byte keys with long common prefixes instead of random 8-byte keys.")
  private boolean kubernetes;

  private final Row results = new Row();
  private Store store = new Store();

  @Override
  protected boolean run(Path directory) throws IOException {
    Check.range("--bytes", bytes, 0, 65_536);
    Check.range(
        "--keys, with this heap,",
        keys,
        BATCH,
        Runtime.getRuntime().maxMemory() / (3L * bytes + 700));
    Bytes value = Bytes.wrap(new byte[bytes]);
    results.add("keys", "keys", keys);
    measureTreeMap(value);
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
    printTransposed(List.of(results));
    return true;
  }

  private void measureTreeMap(Bytes value) {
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
      long start = cpuNanos();
      store.freeze().writeTo(out);
      report("snapshotSeconds", "writing a snapshot, s", (cpuNanos() - start) / 1e9);
      store = new Store();
      start = cpuNanos();
      store.restore(in);
      report("restoreSeconds", "restoring it, s", (cpuNanos() - start) / 1e9);
    }
  }

  /** Returns the mean time of a step, excluding the time to create its input. */
  private static double micros(int steps, IntFunction<Bytes> input, Consumer<Bytes> step) {
    long nanos = 0;
    for (int done = 0; done < steps; done += BATCH) {
      List<Bytes> batch =
          IntStream.range(done, Math.min(steps, done + BATCH)).mapToObj(input).toList();
      long start = cpuNanos();
      batch.forEach(step);
      nanos += cpuNanos() - start;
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

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  /** The serial collector leaves some garbage in place in three of four full collections. */
  private static long heapBytes() {
    for (int i = 0; i < 4; i++) {
      System.gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
