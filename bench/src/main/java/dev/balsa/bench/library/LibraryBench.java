package dev.balsa.bench.library;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.OutstandingOption;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Check;
import dev.balsa.net.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures Balsa as a library: members and clients in one process, durable writes, one leader. */
@Command(
    name = "library",
    description = {
      "Measures throughput, latency and CPU time of durable writes.",
      "Members and clients run in this process, so compare only results from the same machine. On"
          + " Linux, --json also reports peak memory usage, and samples context switches and "
          + "system calls for an additional second."
    })
public final class LibraryBench extends Benchmark {
  private static final Duration COUNTING_TIME = Duration.ofSeconds(1);

  @Option(
      names = "--members",
      description = "Number of members, 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Mixin private final OutstandingOption outstanding = new OutstandingOption();

  @Option(
      names = "--bytes",
      description = "Size of each write in bytes, 16 to 1048576 (default: ${DEFAULT-VALUE}).")
  private int bytes = 256;

  @Option(
      names = "--seconds",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private double seconds = 5;

  @Option(
      names = "--warm-up",
      description = "Warm-up time in seconds before each measurement (default: ${DEFAULT-VALUE}).")
  private double warmUpSeconds = 5;

  @Option(
      names = "--rounds",
      description = "Number of rounds, each with a new cluster (default: ${DEFAULT-VALUE}).")
  private int rounds = 1;

  @Option(names = "--tls", description = "Use TLS between members, with temporary certificates.")
  private boolean tls;

  @Override
  protected boolean run(Path directory) throws Exception {
    Check.range("--members", members, 1, 9);
    Check.range("--bytes", bytes, 16, 1 << 20);
    Check.range("--rounds", rounds, 1, 100);
    List<Integer> levels = outstanding.levels();
    List<Row> rows = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      Path data = directory.resolve("round-" + round);
      try (var cluster = InProcessCluster.start(members, data, starter(data))) {
        NumberedWrites writes = new NumberedWrites(cluster, bytes);
        for (int each : levels) {
          progress("round %d of %d: %d outstanding".formatted(round, rounds, each));
          rows.add(measure(writes, round, each));
        }
        writes.verify();
      }
      delete(data);
    }
    print(rows);
    return true;
  }

  private InProcessCluster.Starter<LibraryMember> starter(Path directory) throws IOException {
    if (!tls) {
      return config -> BalsaContestant.start(config, new Security.LoopbackOnly());
    }
    TemporaryCertificates certificates =
        TemporaryCertificates.create(directory.resolve("certificates"));
    return config -> BalsaContestant.start(config, certificates.issue(config.id()));
  }

  private Row measure(NumberedWrites writes, int round, int clients)
      throws IOException, InterruptedException {
    try (LoadGenerator load = writes.start(clients)) {
      Thread.sleep(ofSeconds(warmUpSeconds));
      Measurement measured = load.measure(ofSeconds(seconds));
      Row row =
          new Row()
              .add("round", "round", round)
              .add("outstanding", "outstanding", clients)
              .add("writesPerSecond", "writes/s", measured.perSecond(), 0)
              .add("p50Micros", "p50 µs", measured.micros(50), 0)
              .add("p99Micros", "p99 µs", measured.micros(99), 0)
              .add("p999Micros", "p99.9 µs", measured.micros(99.9), 0)
              .add("cpuMicrosPerOperation", "CPU µs/op", measured.cpuMicros(), 1);
      if (json() && ThreadWakeUps.AVAILABLE) {
        row.add(
            "peakMemoryMiB", "peak MiB", ProcessUsage.peakMebibytes(ProcessHandle.current()), 0);
        addKernelCounts(load, row);
      }
      load.requireSuccess();
      return row;
    }
  }

  /** Uses a separate interval, because counting slows down system calls. */
  private static void addKernelCounts(LoadGenerator load, Row row)
      throws IOException, InterruptedException {
    ThreadWakeUps before = ThreadWakeUps.now();
    SystemCalls calls = SystemCalls.during(COUNTING_TIME);
    double writes = load.measure(COUNTING_TIME).count();
    row.add(
        "contextSwitchesPerOperation",
        "switches/op",
        ThreadWakeUps.now().since(before).switches() / writes,
        2);
    row.add("systemCallsPerOperation", "system calls/op", calls.count() / writes, 2);
  }
}
