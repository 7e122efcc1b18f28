package dev.balsa.bench.memory;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.core.Check;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs each {@link Workload} against a new member and checks its memory. */
@Command(
    name = "memory",
    description = {
      "Checks a member's health and memory usage under heavy load.",
      "Each case starts a new 'balsa etcd' process and prints the measured values and "
          + "their limits. A full-size run takes several minutes and requires 8 GB of memory "
          + "and 10 GB of disk.",
      "  watchers  10,000 watch streams, 100 of which are stalled.",
      "  leases    100,000 leases with a 10 s TTL that are renewed and then expire.",
      "  range     a range request that covers more than 2 GiB.",
      "  quota     writes until a 1 GiB quota is reached.",
      "  pods      list and watch of 150,000 keys of 4 KiB.",
      "Exits with status 1 if a value exceeds its limit."
    })
public final class MemoryBench extends Benchmark {
  private static final List<String> CASES = List.of("watchers", "leases", "range", "quota", "pods");

  @Parameters(paramLabel = "CASE", description = "The cases to run (default: all).")
  private List<String> names = CASES;

  @Option(
      names = "--percent",
      defaultValue = "100",
      description =
          "Workload size as a percentage of the full size, 1 to 300 (default: ${DEFAULT-VALUE}).")
  private int percent;

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--percent", percent, 1, 300);
    List<Workload> workloads = names.stream().map(this::workload).toList();
    boolean passed = true;
    for (int i = 0; i < names.size(); i++) {
      progress("case %d of %d: %s".formatted(i + 1, names.size(), names.get(i)));
      CaseReport report = new CaseReport(names.get(i));
      runCase(workloads.get(i), report, directory.resolve("cluster"));
      print(json() ? report.json() : report.table());
      passed &= report.passed();
    }
    return passed;
  }

  private Workload workload(String name) {
    return switch (name) {
      case "watchers" -> new SlowWatchers(100 * percent);
      case "leases" -> new RenewedLeases(1000 * percent);
      case "range" -> new LargeRange(340 * percent);
      case "quota" -> new FullQuota((1L << 30) * percent / 100);
      case "pods" -> new PodListAndWatch(1500 * percent);
      default ->
          throw new IllegalArgumentException(
              "unknown case '" + name + "'; choose from " + String.join(", ", CASES));
    };
  }

  private void runCase(Workload workload, CaseReport report, Path data)
      throws IOException, InterruptedException {
    long heapMib = 1024;
    MemberCommand command =
        MemberCommand.etcd(
            List.of(CHECKOUT.resolve("balsa").toString(), "etcd"),
            List.of("--quota-backend-bytes=" + workload.quotaBytes()),
            (process, _) ->
                process
                    .environment()
                    .merge(
                        "BALSA_JAVA_OPTS",
                        "-Xmx" + heapMib + "m",
                        (given, heap) -> given + " " + heap));
    try (LocalCluster cluster = LocalCluster.start(1, command, data);
        MemberMonitor member = new MemberMonitor(cluster)) {
      try {
        workload.run(member, report);
        member.reportHealth(report, heapMib);
      } catch (IOException | RuntimeException failure) {
        report.fail(failure.toString());
      }
      if (!report.passed()) {
        progress("the case failed" + cluster.member(1).logTail());
      }
    } finally {
      delete(data);
    }
  }
}
