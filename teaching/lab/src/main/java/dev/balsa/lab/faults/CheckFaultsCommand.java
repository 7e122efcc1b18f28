package dev.balsa.lab.faults;

import dev.balsa.core.Check;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.faults.FileTrees;
import dev.balsa.faults.Launch;
import dev.balsa.lab.faults.Judges.Judgement;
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

/** Runs a {@link FaultRun} and prints what the {@link Judges} say. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "check-faults",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Kills, pauses and partitions real members, and judges what clients saw.",
      "Starts three processes of 'balsa etcd' on this machine. Clients use puts,"
          + " transactions, watches, leases and locks over gRPC. No write may be lost, no"
          + " event skipped, no lease ended early, and no lock held twice."
    },
    footer = {
      "",
      "Examples:",
      "  balsa check-faults",
      "  balsa check-faults --seed 7 --seconds 600 --json",
      "",
      "Ends with 1 if a judge objects, or a member stops or does not recover. The"
          + " data, the logs and the history are kept then."
    })
public final class CheckFaultsCommand implements Callable<Integer> {
  /** Members and clients keep all events in memory. */
  private static final int SECONDS_MAX = 600;

  private static final int VIOLATIONS_SHOWN = 5;

  @Spec private CommandSpec spec;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description =
          "Decides the order and length of the faults, but not the timing of the processes (default: random).")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description =
          "How long faults go on, at most 600; each of the five kinds comes at least once"
              + " (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description = "The 'balsa' that runs the members (default: this one, with a heap of 256 MB).")
  private @Nullable Path program;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Check.range("--seconds", seconds, 1, SECONDS_MAX);
    PrintWriter err = spec.commandLine().getErr();
    Launch launch = program == null ? Launch.current() : Launch.of(List.of(program.toString()));
    Path folder = Files.createTempDirectory("balsa-faults-");
    err.println("Seed " + seed + ". Starting three members in " + folder);
    List<String> faults = new ArrayList<>();
    Observations seen;
    try (EtcdProcesses cluster = new EtcdProcesses(launch.with("etcd"), folder)) {
      Consumer<String> shown =
          fault -> {
            faults.add(fault);
            err.println("Fault " + faults.size() + ": " + fault);
          };
      seen = new FaultRun(cluster, seed, shown).run(Duration.ofSeconds(seconds));
    }
    List<Judgement> judgements = Judges.all(seen);
    boolean passed = judgements.stream().allMatch(Judgement::passed);
    spec.commandLine().getOut().println(json ? json(passed, faults, judgements) : text(judgements));
    if (passed) {
      FileTrees.delete(folder);
      return ExitCode.DONE.number();
    }
    seen.save(folder.resolve("history.txt"));
    err.println("The data, the logs and history.txt are in " + folder);
    return ExitCode.FAILED.number();
  }

  private static String text(List<Judgement> judgements) {
    List<String> lines = new ArrayList<>();
    for (Judgement each : judgements) {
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

  private String json(boolean passed, List<String> faults, List<Judgement> judgements) {
    JsonWriter judges = new JsonWriter();
    for (Judgement each : judgements) {
      List<String> violations = each.violations().stream().map(JsonWriter::quoted).toList();
      judges.json(
          each.name(),
          new JsonWriter().number("checked", each.checked()).array("violations", violations).end());
    }
    return new JsonWriter()
        .number("seed", seed)
        .truth("passed", passed)
        .array("faults", faults.stream().map(JsonWriter::quoted).toList())
        .json("judges", judges.end())
        .end();
  }
}
