package dev.balsa.log.segments;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Prints the append throughput on a real disk: {@code LogSpeed [directory [syncs]]}. This is a
 * rough check for major regressions, not a benchmark.
 */
final class LogSpeed {
  private LogSpeed() {}

  public static void main(String[] arguments) throws IOException {
    Path directory =
        Files.createTempDirectory(Path.of(arguments.length > 0 ? arguments[0] : "."), "log-speed");
    int syncs = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5000;
    try {
      for (int round = 0; round < 3; round++) {
        for (boolean ahead : List.of(false, true)) {
          System.out.println(
              ahead
                  ? "segments preallocated by another thread"
                  : "segments preallocated by the log thread");
          print(directory.resolve("a" + round), syncs, 1, 300, ahead);
          print(directory.resolve("b" + round), syncs, 1, 4096, ahead);
          print(directory.resolve("c" + round), syncs, 64, 300, ahead);
          print(directory.resolve("d" + round), syncs / 4, 1, 64 << 10, ahead);
        }
      }
    } finally {
      delete(directory);
    }
  }

  @SuppressWarnings("try")
  private static void print(Path directory, int syncs, int entries, int bytes, boolean ahead)
      throws IOException {
    try (DataDirectory data = DataDirectory.open(directory, 1, 1, Bootstrap.JOINING);
        SegmentedLog log = data.openLog(LogSettings.DEFAULT);
        Maker maker = ahead ? new Maker(log) : null) {
      log.append(new HardState(1, 1), List.of());
      Bytes payload = Bytes.wrap(new byte[bytes]);
      long[] nanos = new long[syncs];
      long cpu = cpuNanos();
      long started = System.nanoTime();
      for (int i = 0; i < syncs; i++) {
        List<Entry> batch = new ArrayList<>(entries);
        for (int j = 0; j < entries; j++) {
          batch.add(new Entry(1L + (long) i * entries + j, 1, EntryKind.COMMAND, payload));
        }
        long before = System.nanoTime();
        log.append(null, batch);
        log.sync();
        nanos[i] = System.nanoTime() - before;
      }
      long took = System.nanoTime() - started;
      cpu = cpuNanos() - cpu;
      Arrays.sort(nanos);
      System.out.printf(
          Locale.ROOT,
          "%3d x %5d B: %7.0f syncs/s %9.0f entries/s  p50 %5d us  p99 %6d us"
              + "  worst %7d us  CPU %3d us/sync%n",
          entries,
          bytes,
          syncs * 1e9 / took,
          (double) syncs * entries * 1e9 / took,
          nanos[syncs / 2] / 1000,
          nanos[syncs * 99 / 100] / 1000,
          nanos[syncs - 1] / 1000,
          cpu / 1000 / syncs);
    }
    delete(directory);
  }

  /** A thread that preallocates segments. */
  private static final class Maker implements AutoCloseable {
    private final SegmentedLog log;
    private final Thread thread;
    private volatile boolean closed;

    Maker(SegmentedLog log) {
      this.log = log;
      log.delegate(() -> {});
      this.thread = Thread.ofPlatform().start(this::run);
    }

    private void run() {
      try {
        while (!closed) {
          if (!log.oldSegments().step() && !log.nextSegment().preallocateChunk()) {
            LockSupport.parkNanos(200_000);
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      closed = true;
      boolean ended = false;
      while (!ended) {
        ended = !thread.isAlive();
        LockSupport.parkNanos(200_000);
      }
    }
  }

  private static long cpuNanos() {
    return ((com.sun.management.OperatingSystemMXBean)
            java.lang.management.ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
