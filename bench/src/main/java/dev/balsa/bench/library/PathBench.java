package dev.balsa.bench.library;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.OutstandingOption;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Check;
import dev.balsa.net.Security;
import dev.balsa.node.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Counts the work per write along the path that docs/design/driver.md#a-write describes. */
@Command(
    name = "path",
    description = {
      "Counts messages, syncs, thread wake-ups, context switches and system calls per write.",
      "The counts cover all members and the client. A wake-up is counted when a "
          + "sleeping thread receives work or a sync completes. Requires Linux; counting "
          + "system calls also requires perf."
    })
public final class PathBench extends Benchmark {
  private static final int BYTES = 256;

  @Option(
      names = "--members",
      description = "Number of members, 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Mixin private final OutstandingOption outstanding = new OutstandingOption();

  @Option(
      names = "--seconds",
      description =
          "Duration of each measurement in seconds, 1 to 3600 (default: ${DEFAULT-VALUE}).")
  private int seconds = 5;

  /** Totals over all members. */
  private record Counts(long writes, long messages, long syncs) {
    static Counts of(List<BalsaContestant> members) {
      return new Counts(
          members.stream().mapToLong(each -> each.node().count(Counter.PROPOSALS)).sum(),
          members.stream().mapToLong(BalsaContestant::messagesSent).sum(),
          members.stream().mapToLong(each -> each.node().count(Counter.LOG_WRITES)).sum());
    }
  }

  @Override
  protected boolean run(Path directory) throws Exception {
    Check.range("--members", members, 1, 9);
    Check.range("--seconds", seconds, 1, 3600);
    List<Integer> levels = outstanding.levels();
    if (!ThreadWakeUps.AVAILABLE) {
      throw new IllegalArgumentException("this benchmark reads /proc, so it requires Linux");
    }
    List<Row> rows = new ArrayList<>();
    try (var cluster =
        InProcessCluster.start(
            members,
            directory,
            config -> BalsaContestant.start(config, new Security.LoopbackOnly()))) {
      NumberedWrites writes = new NumberedWrites(cluster, BYTES);
      for (int each : levels) {
        progress(each + " outstanding");
        try (LoadGenerator load = writes.start(each)) {
          rows.add(count(cluster.members(), load, each));
          load.requireSuccess();
        }
      }
    }
    printTransposed(rows);
    return true;
  }

  private Row count(List<BalsaContestant> cluster, LoadGenerator load, int clients)
      throws IOException, InterruptedException {
    Duration duration = Duration.ofSeconds(seconds);
    Thread.sleep(duration);
    Counts before = Counts.of(cluster);
    ThreadWakeUps threadsBefore = ThreadWakeUps.now();
    SystemCalls perf = SystemCalls.during(duration);
    long measuredWrites = load.measure(duration).count();
    ThreadWakeUps threads = ThreadWakeUps.now().since(threadsBefore);
    Counts after = Counts.of(cluster);

    Map<String, Long> totals = new LinkedHashMap<>();
    totals.put("messages", after.messages - before.messages);
    totals.put("syncs", after.syncs - before.syncs);
    totals.put("wake-ups", threads.wakeUps().values().stream().mapToLong(Long::longValue).sum());
    threads
        .wakeUps()
        .forEach((kind, count) -> totals.put("  " + kind.name().toLowerCase(Locale.ROOT), count));
    totals.put("context switches", threads.switches());
    double writes = after.writes - before.writes;
    Row row = new Row().add("outstanding", "per write; outstanding:", clients);
    totals.forEach((name, total) -> row.add(name.strip(), name, total / writes, 2));
    double calls = perf.count();
    if (Double.isNaN(calls)) {
      progress("System calls are not counted: perf is missing or lacks permission.");
    }
    return row.add("system calls", "system calls", calls / measuredWrites, 2);
  }
}
