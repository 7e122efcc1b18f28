package dev.balsa.cli.simulate;

import dev.balsa.core.Check;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.faults.FileTrees;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.history.CheckResult;
import dev.balsa.faults.history.Checkers;
import dev.balsa.faults.history.ClientHistory;
import dev.balsa.faults.run.Fault;
import dev.balsa.faults.run.FaultRun;
import dev.balsa.faults.upgrade.UpgradeRun;
import dev.balsa.faults.workload.Workload;
import dev.balsa.server.ExitCode;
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
      "  balsa check-faults --other-build /opt/balsa-previous --test-level",
      "  balsa check-faults --seed 7 --seconds 600 --json",
      "",
      "Exit codes: 1 a check failed, or a member exited or did not recover. In that "
          + "case the data, logs and history are kept."
    })
public final class CheckFaultsCommand implements Callable<Integer> {
  private static final int MEMBERS = 3;

  /** Members and clients keep all events in memory, which limits the time. */
  private static final int SECONDS_MAX = 600;

  private static final int VIOLATIONS_SHOWN = 5;

  @Spec private CommandSpec spec;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description = "Heap size of each member, as for java -Xmx (default: ${DEFAULT-VALUE}).")
  private String heap = "256m";

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description =
          "Seed for the faults and the workload; process timing is not "
              + "reproducible (default: random).")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description =
          "How long to inject faults, at most "
              + SECONDS_MAX
              + "; each kind occurs at least once (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Option(
      names = "--faults",
      paramLabel = "LIST",
      description = "Comma-separated faults: " + Fault.NAMES + " (default: ${DEFAULT-VALUE}).")
  private String faultNames = "kill,kill-all,pause,partition,cut-link";

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description = "The 'balsa' executable that runs the members (default: this one).")
  private @Nullable Path program;

  @Option(
      names = "--other-build",
      paramLabel = "PATH",
      description =
          "Instead of injecting faults, move the members from this older build to the current one,"
              + " back and forward again, and then raise the cluster level. PATH is a release's"
              + " directory, its 'balsa' executable or a balsa.jar.")
  private @Nullable Path otherBuild;

  @Option(
      names = "--test-level",
      description =
          "Give the newer build a higher cluster level that exists only for tests. Without"
              + " --other-build, checks an upgrade from this build to itself.")
  private boolean testLevel;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  private final List<String> faults = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!heap.matches("[1-9][0-9]*[mMgG]")) {
      throw new IllegalArgumentException("--heap must be a size such as 128m or 1g, not " + heap);
    }
    if (otherBuild != null || testLevel) {
      return runUpgrade();
    }
    Check.range("--seconds", seconds, 1, SECONDS_MAX);
    List<Fault> kinds = Fault.parse(faultNames, MEMBERS);
    MemberCommand command = memberCommand(launcher(), "");
    PrintWriter err = spec.commandLine().getErr();
    Path directory = newDirectory();
    ClientHistory history;
    try (LocalCluster cluster = LocalCluster.createWithProxies(MEMBERS, command, directory)) {
      history =
          new FaultRun(cluster, seed)
              .workloads(
                  Workload.registers(8), Workload.leases(8), Workload.locks(4), Workload.watches(4))
              .faults(kinds)
              .pace(Duration.ofMillis(2500), Duration.ofSeconds(5))
              .onFault(fault -> {
                faults.add(fault);
                err.println("Fault " + faults.size() + ": " + fault);
              })
              .run(Duration.ofSeconds(seconds));
    }
    return report(Checkers.all(history), history, directory);
  }

  private int runUpgrade() throws IOException, InterruptedException {
    for (String name : List.of("--seconds", "--faults")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(name)) {
        throw new IllegalArgumentException(
            name + " cannot be used with --other-build or --test-level");
      }
    }
    MemberCommand older =
        memberCommand(otherBuild == null ? launcher() : programOf(otherBuild), "");
    MemberCommand newer = memberCommand(launcher(), testLevel ? " -Dbalsa.testLevel=true" : "");
    PrintWriter err = spec.commandLine().getErr();
    Path directory = newDirectory();
    Consumer<String> onStep =
        step -> {
          faults.add(step);
          err.println("Step " + faults.size() + ": " + step);
        };
    ClientHistory history;
    List<CheckResult> results;
    try (UpgradeRun run = new UpgradeRun(older, newer, directory, seed, onStep)) {
      history = run.history();
      results = run.run();
    }
    return report(results, history, directory);
  }

  private Path newDirectory() throws IOException {
    Path directory = Files.createTempDirectory("balsa-faults-");
    spec.commandLine()
        .getErr()
        .println("Seed " + seed + ". Starting three members in " + directory);
    return directory;
  }

  private int report(List<CheckResult> results, ClientHistory history, Path directory)
      throws IOException {
    boolean passed = results.stream().allMatch(CheckResult::passed);
    spec.commandLine().getOut().println(json ? json(passed, results) : text(results));
    if (passed) {
      FileTrees.delete(directory);
      return ExitCode.DONE.number();
    }
    history.save(directory.resolve("history.txt"));
    spec.commandLine().getErr().println("The data, the logs and history.txt are in " + directory);
    return ExitCode.FAILED.number();
  }

  /** Returns the launcher, which starts members with a server's JVM options. */
  private List<String> launcher() {
    return List.of(
        program == null ? System.getProperty("balsa.launcher", "balsa") : program.toString());
  }

  private List<String> programOf(Path build) {
    Path file = (Files.isDirectory(build) ? build.resolve("balsa") : build).toAbsolutePath();
    if (Files.isRegularFile(file) && file.toString().endsWith(".jar")) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      return List.of(
          java, "-Xmx" + heap, "--enable-native-access=ALL-UNNAMED", "-jar", file.toString());
    }
    if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
      throw new IllegalArgumentException(
          "--other-build must be a release's directory, its 'balsa' executable or a balsa.jar,"
              + " but there is no such program: "
              + file);
    }
    return List.of(file.toString());
  }

  private MemberCommand memberCommand(List<String> words, String javaOptions) {
    String options = "-Xmx" + heap + javaOptions;
    return MemberCommand.etcd(
        new Launch(words).with("etcd"),
        List.of(),
        (process, _) ->
            process
                .environment()
                .merge("BALSA_JAVA_OPTS", options, (old, added) -> old + " " + added));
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

  private String json(boolean passed, List<CheckResult> results) {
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
