package dev.balsa.bench.memory;

import dev.balsa.bench.Folders;
import dev.balsa.core.Check;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code bin/bench memory}. */
@Command(
    name = "memory",
    mixinStandardHelpOptions = true,
    description = {
      "Checks that heavy loads leave a member healthy and its memory bounded.",
      "Each case starts its own 'balsa etcd' and prints each figure beside its bound. At full size"
          + " that takes some minutes, 8 GB of memory and 10 GB of disk.",
      "  watchers  10,000 watch streams, of which 100 do not read.",
      "  leases    100,000 leases of 10 s are renewed, then expire.",
      "  range     one range over more than 2 GiB.",
      "  quota     writes until a quota of 1 GiB is full.",
      "  pods      list and watch of 150,000 keys of 4 KiB.",
      "Ends with 1 if a figure is beyond its bound."
    })
public final class MemoryBench implements Callable<Integer> {
  private static final List<String> CASES = List.of("watchers", "leases", "range", "quota", "pods");

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "CASE", description = "The cases to run (default: all).")
  private List<String> names = CASES;

  @Option(
      names = "--percent",
      defaultValue = "100",
      description = "Size of each case, 1 to 300 (default: ${DEFAULT-VALUE}).")
  private int percent;

  @Option(names = "--dir", description = "Where the temporary data go (default: ${DEFAULT-VALUE}).")
  private Path folder = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--json", description = "One JSON object for each case instead of a table.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Check.range("--percent", percent, 1, 300);
    List<Workload> workloads = names.stream().map(this::workload).toList();
    boolean passed = true;
    for (int i = 0; i < names.size(); i++) {
      spec.commandLine()
          .getErr()
          .printf("Running case %d of %d: %s%n", i + 1, names.size(), names.get(i));
      CaseReport report = new CaseReport(names.get(i));
      run(workloads.get(i), report);
      spec.commandLine().getOut().println(json ? report.json() : report.table());
      passed &= report.passed();
    }
    return passed ? 0 : 1;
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
              "there is no case '" + name + "'; choose from " + String.join(", ", CASES));
    };
  }

  private static void discard(MeasuredMember member, Path data) {
    member.close();
    delete(data);
  }

  /** After a signal the shutdown hook and the main thread both come here. */
  private static synchronized void delete(Path data) {
    try {
      Folders.delete(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void run(Workload workload, CaseReport report) throws IOException {
    Path data = Files.createTempDirectory(Files.createDirectories(folder), "balsa-bench-");
    String program = System.getProperty("balsa.checkout", ".") + "/balsa";
    try (MeasuredMember member = new MeasuredMember(program, data, workload.quotaBytes())) {
      // Ctrl-C must not leave gigabytes behind.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> discard(member, data)));
      try {
        member.awaitReady();
        workload.run(member, report);
        member.reportHealth(report);
      } catch (IOException | RuntimeException failure) {
        report.fail(failure.toString());
      }
      if (!report.passed()) {
        member.lastLogLines().forEach(spec.commandLine().getErr()::println);
      }
    } finally {
      delete(data);
    }
  }
}
