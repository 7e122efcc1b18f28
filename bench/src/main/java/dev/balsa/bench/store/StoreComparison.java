package dev.balsa.bench.store;

import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.StoreShape;
import dev.balsa.bench.framework.TableMetric;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/** Runs the same load on a store in memory and on one with tables. */
final class StoreComparison {
  private static final int LARGE_VALUE_BYTES = 1024;
  private static final Bytes QUEUE = Bytes.utf8("queue/");

  @FunctionalInterface
  private interface Load {
    /** Puts the results in the map. */
    void run(StoreDriver driver, Map<TableMetric, Double> results) throws IOException;
  }

  private StoreComparison() {}

  static List<Row> overwrites(StoreShape shape, IntFunction<Bytes> key, Path directory)
      throws IOException {
    return compare(
        shape.toString(), directory, (driver, results) -> overwrite(shape, key, driver, results));
  }

  static List<Row> queue(int length, Path directory) throws IOException {
    return compare(
        String.format(Locale.ROOT, "queue of %,d", length),
        directory,
        (driver, results) -> emptyQueue(length, driver, results));
  }

  private static List<Row> compare(String name, Path directory, Load load) throws IOException {
    Map<TableMetric, Double> inMemory = run(load, directory, false);
    return run(load, directory, true).entrySet().stream()
        .map(result -> {
          double baseline = inMemory.getOrDefault(result.getKey(), Double.NaN);
          return result.getKey().row(name, Double.NaN, baseline, result.getValue());
        })
        .toList();
  }

  private static Map<TableMetric, Double> run(Load load, Path directory, boolean tables)
      throws IOException {
    Map<TableMetric, Double> results = new LinkedHashMap<>();
    try (StoreDriver driver = new StoreDriver(directory.resolve("store"), tables)) {
      load.run(driver, results);
    }
    return results;
  }

  /** Unmeasured overwrites first bring the store close to a round of cleaning. */
  private static void overwrite(
      StoreShape shape,
      IntFunction<Bytes> key,
      StoreDriver driver,
      Map<TableMetric, Double> results)
      throws IOException {
    int keys = shape.keys();
    Bytes value = Bytes.wrap(new byte[shape.valueBytes()]);
    SplittableRandom random = new SplittableRandom(0);
    for (int i = 0; i < keys + keys / 2; i++) {
      driver.apply(PutRequest.of(key.apply(i < keys ? i : random.nextInt(keys)), value));
    }
    driver.snapshot();
    StoreDriver.Totals before = driver.totals();
    double cpuBefore = cpuSeconds();
    for (int i = 0; i < keys; i++) {
      driver.apply(PutRequest.of(key.apply(random.nextInt(keys)), value));
    }
    double cpuSeconds = cpuSeconds() - cpuBefore;
    StoreDriver.Totals after = driver.totals();

    boolean large = shape.valueBytes() >= LARGE_VALUE_BYTES;
    double putBytes = (double) keys * (key.apply(0).length() + value.length());
    results.put(
        TableMetric.of("CPU of a put, µs").ofInMemory(large ? 0.5 : 1.2), cpuSeconds * 1e6 / keys);
    results.put(
        TableMetric.of("bytes written beside the log, per byte put").atMost(large ? 2 : 3),
        (after.writtenBytes() - before.writtenBytes()) / putBytes);
    results.put(
        TableMetric.of("CPU of a snapshot with its merges and cleaning, ms").ofInMemory(0.1),
        (after.cpuNanos() - before.cpuNanos()) / 1e6 / (after.snapshots() - before.snapshots()));
    results.put(TableMetric.of("CPU of a read of any key, µs"), readMicros(keys, key, driver));
    results.put(TableMetric.of("live heap, MiB").atMost(100), StoreBench.heapBytes() / 1048576.0);
    results.put(TableMetric.of("opening and restoring, s").ofInMemory(0.3), driver.reopen());
    Check.that(driver.store().keyCount() == keys, "keys are missing");
  }

  private static double readMicros(int keys, IntFunction<Bytes> key, StoreDriver driver) {
    SplittableRandom random = new SplittableRandom(1);
    int reads = Math.min(keys, 200_000);
    long start = StoreDriver.threadCpuNanos();
    for (int i = 0; i < reads; i++) {
      RangeRequest read = RangeRequest.of(key.apply(random.nextInt(keys)));
      Check.that(driver.store().range(read).kvs().size() == 1, "a key is missing");
    }
    return (StoreDriver.threadCpuNanos() - start) / 1e3 / reads;
  }

  /** The first tenth of the takes is the warm-up. The second is compared with the last. */
  private static void emptyQueue(int length, StoreDriver driver, Map<TableMetric, Double> results)
      throws IOException {
    Bytes value = Bytes.wrap(new byte[64]);
    for (int i = 0; i < length; i++) {
      driver.apply(PutRequest.of(element(i), value));
    }
    int tenth = length / 10;
    double[] micros = new double[10];
    RangeRequest head = RangeRequest.prefix(QUEUE).withLimit(1);
    for (int part = 0; part < micros.length; part++) {
      long start = StoreDriver.threadCpuNanos();
      for (int i = part * tenth; i < (part + 1) * tenth; i++) {
        Bytes key = driver.store().range(head).kvs().getFirst().key();
        Check.that(key.equals(element(i)), "the queue is out of order");
        driver.apply(DeleteRangeRequest.of(key));
      }
      micros[part] = (StoreDriver.threadCpuNanos() - start) / 1e3 / tenth;
    }
    results.put(TableMetric.of("CPU of a take at the start, µs"), micros[1]);
    results.put(TableMetric.of("CPU of a take at the end, µs"), micros[9]);
    results.put(TableMetric.of("the end divided by the start").atMost(2), micros[9] / micros[1]);
  }

  private static Bytes element(int number) {
    return Bytes.utf8("queue/" + HexFormat.of().toHexDigits(number));
  }

  private static double cpuSeconds() {
    return ProcessUsage.cpuSeconds(List.of(ProcessHandle.current()));
  }
}
