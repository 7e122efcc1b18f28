package dev.balsa.cli.simulate;

import dev.balsa.core.Check;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.faults.FileTrees;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.history.CheckResult;
import dev.balsa.faults.history.Checkers;
import dev.balsa.faults.history.History;
import dev.balsa.faults.run.Fault;
import dev.balsa.faults.run.FaultRun;
import dev.balsa.faults.workload.Workload;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Performs a {@link FaultRun} on three members and prints the results of the {@link Checkers}. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "check-faults",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Kills, pauses and partitions real members, and checks what clients observed.",
      "Starts three 'balsa etcd' processes on this machine. Clients use puts,"
          + " transactions, watches, leases and locks over gRPC. The check fails if a write "
          + "is lost, an event is skipped, a lease expires early, or two clients hold the "
          + "same lock."
    },
    footer = {
      "",
      "Examples:",
      "  balsa check-faults",
      "  balsa check-faults --faults kill,partition,membership",
      "  balsa check-faults --seed 7 --seconds 600 --json",
      "",
      "Exit codes: 1 a check failed, or a member exited or did not recover. In that "
          + "case the data, logs and history are kept."
    })
public final class CheckFaultsCommand implements Callable<Integer> {
  /** Members and clients keep all events in memory. */
  private static final int SECONDS_MAX = 600;

  private static final int MEMBERS = 3;
  private static final int VIOLATIONS_SHOWN = 5;

  @Spec private CommandSpec spec;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description =
          "Seed for the order and duration of the faults; process timing is not "
              + "reproducible (default: random).")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description =
          "How long to inject faults, at most 600; each kind occurs at least once"
              + " (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Option(
      names = "--faults",
      paramLabel = "LIST",
      description = "Comma-separated faults: " + Fault.NAMES + " (default: ${DEFAULT-VALUE}).")
  private String faultNames = "kill,kill-all,pause,partition,cut-link";

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description =
          "The 'balsa' executable that runs the members (default: the current executable, "
              + "with a 256 MB "
              + "heap).")
  private @Nullable Path program;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Check.range("--seconds", seconds, 1, SECONDS_MAX);
    List<Fault> kinds = Fault.parse(faultNames, MEMBERS);
    PrintWriter err = spec.commandLine().getErr();
    Launch launch = program == null ? Launch.current() : Launch.of(List.of(program.toString()));
    Path directory = Files.createTempDirectory("balsa-faults-");
    err.println("Seed " + seed + ". Starting three members in " + directory);
    List<String> faults = new ArrayList<>();
    Consumer<String> progress =
        fault -> {
          faults.add(fault);
          err.println("Fault " + faults.size() + ": " + fault);
        };
    History history;
    MemberCommand command = MemberCommand.etcd(launch.with("etcd"));
    try (LocalCluster cluster = LocalCluster.createWithProxies(MEMBERS, command, directory)) {
      history =
          new FaultRun(cluster, seed)
              .workloads(
                  Workload.registers(8), Workload.leases(8), Workload.locks(4), Workload.watches(4))
              .faults(kinds)
              .pace(Duration.ofMillis(2500), Duration.ofSeconds(5))
              .onFault(progress)
              .run(Duration.ofSeconds(seconds));
    }
    List<CheckResult> results = Checkers.all(history);
    boolean passed = results.stream().allMatch(CheckResult::passed);
    spec.commandLine().getOut().println(json ? json(passed, faults, results) : text(results));
    if (passed) {
      FileTrees.delete(directory);
      return ExitCode.DONE.number();
    }
    history.save(directory.resolve("history.txt"));
    err.println("The data, the logs and history.txt are in " + directory);
    return ExitCode.FAILED.number();
  }

  private static String text(List<CheckResult> results) {
    List<String> lines = new ArrayList<>();
    for (CheckResult each : results) {
      lines.add(
          "%-6s %-12s %7s %s"
              .formatted(
                  each.passed() ? "ok" : "FAILED", each.name(), each.checked(), each.unit()));
      each.violations().stream()
          .distinct()
          .limit(VIOLATIONS_SHOWN)
          .forEach(text -> lines.add("       " + text));
    }
    return String.join("\n", lines);
  }

  private String json(boolean passed, List<String> faults, List<CheckResult> results) {
    JsonWriter judges = new JsonWriter();
    for (CheckResult each : results) {
      List<String> violations = each.violations().stream().map(JsonWriter::quoted).toList();
      judges.json(
          each.name(),
          new JsonWriter().number("checked", each.checked()).array("violations", violations).end());
    }
    return new JsonWriter()
        .number("seed", seed)
        .bool("passed", passed)
        .array("faults", faults.stream().map(JsonWriter::quoted).toList())
        .json("judges", judges.end())
        .end();
  }
}
