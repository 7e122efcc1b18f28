package dev.balsa.cli.simulate;

import static java.util.stream.Collectors.joining;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.faults.FileTrees;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.hostile.Attack;
import dev.balsa.faults.hostile.AttackResult;
import dev.balsa.faults.hostile.AttackResult.Service;
import dev.balsa.faults.hostile.HostileRun;
import dev.balsa.faults.hostile.Operation;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options and the output of {@code check-faults --workload hostile}. */
final class HostileCheck {
  /** etcd has no memory limit, and some attacks would make it use all that the machine has. */
  private static final long ETCD_RESIDENT_BYTES_MAX = 4L << 30;

  @Option(
      names = "--attacks",
      paramLabel = "LIST",
      description =
          "Comma-separated attacks of the hostile workload, such as unread-ranges,watchers "
              + "(default: all).")
  private @Nullable String attackNames;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description =
          "Repeat the attacks against this etcd executable, and print its latencies beside "
              + "Balsa's. They do not affect the exit code.")
  private @Nullable Path etcd;

  /** Returns whether an option was given that only the hostile workload has. */
  boolean hasOptions() {
    return attackNames != null || etcd != null;
  }

  /** Runs the attacks, each for at least the given time, and returns the exit code. */
  int run(int members, MemberCommand balsa, Duration time, boolean json, CommandLine console)
      throws IOException, InterruptedException {
    List<Attack> attacks = Attack.parse(attackNames == null ? "all" : attackNames);
    if (etcd != null) {
      // Fails now, and not after several minutes, if there is no such program.
      new ProcessBuilder(etcd.toString(), "--version").start().waitFor();
    }
    PrintWriter err = console.getErr();
    Path directory = Files.createTempDirectory("balsa-faults-");
    err.println("Starting the members in " + directory);
    if (!HostileRun.hasOwnAddress()) {
      err.println("Both clients use one address. On macOS, run: sudo ifconfig lo0 alias 127.0.0.2");
    }
    List<AttackResult> results;
    try (var run = new HostileRun(members, balsa, directory.resolve("balsa"), Long.MAX_VALUE)) {
      results = run.attack(attacks, time, each -> err.println(progress("Balsa", each)));
    }
    Map<Attack, AttackResult> reference = new LinkedHashMap<>();
    if (etcd != null) {
      MemberCommand command = MemberCommand.etcd(List.of(etcd.toString()));
      Path data = directory.resolve("etcd");
      try (var run = new HostileRun(members, command, data, ETCD_RESIDENT_BYTES_MAX)) {
        run.repeat(results, each -> err.println(progress("etcd", each)))
            .forEach(each -> reference.put(each.attack(), each));
      }
    }
    boolean passed = results.stream().allMatch(each -> each.violations().isEmpty());
    console.getOut().println(json ? json(passed, results, reference) : text(results, reference));
    if (passed) {
      FileTrees.delete(directory);
      return ExitCode.DONE.number();
    }
    err.println("The data and the logs are in " + directory);
    return ExitCode.FAILED.number();
  }

  private static String progress(String server, AttackResult result) {
    List<String> parts = new ArrayList<>();
    result.counts().forEach((count, value) -> parts.add(value + " " + count));
    result
        .limits()
        .forEach((limit, times) -> parts.add(limit + " limit reached " + times + " times"));
    if (result.residentBytesMax() > 0) {
      parts.add((result.residentBytesMax() >> 20) + " MiB resident");
    }
    String verdict = result.violations().isEmpty() ? "ok" : "FAILED";
    return "%s, %s: %s after %d s; %s"
        .formatted(
            server,
            result.attack(),
            verdict,
            result.duration().toSeconds(),
            String.join(", ", parts));
  }

  static String text(List<AttackResult> results, Map<Attack, AttackResult> reference) {
    List<Operation> columns =
        results.stream()
            .flatMap(each -> each.operations().keySet().stream())
            .distinct()
            .sorted()
            .toList();
    String cell = reference.isEmpty() ? "%10s" : "%14s";
    List<String> lines = new ArrayList<>();
    lines.add(
        "The second client's worst latency in ms%s; * marks an operation that failed."
            .formatted(reference.isEmpty() ? "" : ", as Balsa/etcd"));
    lines.add(" ".repeat(29) + columns.stream().map(cell::formatted).collect(joining()));
    List<String> notes = new ArrayList<>();
    for (AttackResult result : results) {
      AttackResult other = reference.get(result.attack());
      String verdict = result.violations().isEmpty() ? "ok" : "FAILED";
      StringBuilder line = new StringBuilder("%-6s %-22s".formatted(verdict, result.attack()));
      for (Operation operation : columns) {
        String own = latency(result, operation);
        boolean isAlone = own.isEmpty() || other == null;
        line.append(cell.formatted(isAlone ? own : own + "/" + latency(other, operation)));
      }
      lines.add(line.toString().stripTrailing());
      result.violations().forEach(text -> notes.add("Balsa, " + result.attack() + ": " + text));
    }
    reference.forEach((attack, result) ->
        result.violations().forEach(text -> notes.add("etcd, " + attack + ": " + text)));
    lines.addAll(notes);
    return String.join("\n", lines);
  }

  private static String latency(@Nullable AttackResult result, Operation operation) {
    Service service = result == null ? null : result.operations().get(operation);
    return service == null
        ? ""
        : service.worst().toMillis() + (service.errors().isEmpty() ? "" : "*");
  }

  private static String json(
      boolean passed, List<AttackResult> results, Map<Attack, AttackResult> reference) {
    return new JsonWriter()
        .bool("passed", passed)
        .array("balsa", results.stream().map(HostileCheck::json).toList())
        .array("etcd", reference.values().stream().map(HostileCheck::json).toList())
        .end();
  }

  private static String json(AttackResult result) {
    JsonWriter counts = new JsonWriter();
    result
        .counts()
        .forEach((count, value) -> counts.number(count.toString().replace(' ', '_'), value));
    JsonWriter limits = new JsonWriter();
    result.limits().forEach(limits::number);
    JsonWriter operations = new JsonWriter();
    result
        .operations()
        .forEach((operation, service) ->
            operations.json(
                operation.toString(),
                new JsonWriter()
                    .number("served", service.served())
                    .number("failed", service.errors().size())
                    .number("worst_millis", service.worst().toMillis())
                    .end()));
    return new JsonWriter()
        .text("attack", result.attack().toString())
        .number("millis", result.duration().toMillis())
        .json("counts", counts.end())
        .json("limits", limits.end())
        .json("operations", operations.end())
        .number("resident_bytes", result.residentBytesMax())
        .array("violations", result.violations().stream().map(JsonWriter::quoted).toList())
        .end();
  }
}
