package dev.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.testing.LintTest;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class MainTest {
  private static final Pattern COMMAND =
      Pattern.compile("(?m)(?:^|`)bin/bench ((?:[a-z]|--)[^`#\\n]*)");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  @TempDir Path directory;

  private int run(String command) {
    List<String> args = new ArrayList<>(List.of(command.split(" ", -1)));
    args.addAll(List.of("--json", "--dir=" + directory));
    return Benchmark.commandLine(new Main())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(args.toArray(String[]::new));
  }

  /** A leader change or a failed request appears in the results, and does not fail the run. */
  @SystemTest
  @Test
  void farBenchmarkDelaysTheLinksAndTheSyncs() {
    String command =
        "far --systems=library --scenarios=slow-syncs --round-trip=3ms --seconds=0.02 --warm-up=0";
    assertThat(run(command)).as("%s", err).isZero();
    var lines = out.toString().lines().map(new JsonMapper()::readTree).toList();
    assertThat(lines).hasSize(2);
    // No machine is fast enough to go below these.
    assertThat(lines.getFirst().path("measuredRoundTripMillis").asDouble()).isGreaterThan(2.99);
    assertThat(lines.getFirst().path("measuredSyncMillis").asDouble()).isGreaterThan(4.99);
    assertThat(lines.getLast().path("limit").asDouble()).isGreaterThan(7.99);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void outOfRangeOptionIsUsageError() {
    assertThat(run("recipes --rounds=0")).isEqualTo(2);
    assertThat(err.toString()).hasLineCount(1).contains("--rounds");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void helpListsTheWorkloadsThatAreAccepted() {
    assertThat(run("etcd --workloads=get,gte")).isEqualTo(2);
    String names = err.toString().strip().replace("bench: --workloads accepts ", "");
    var etcd = Benchmark.commandLine(new Main()).getSubcommands().get("etcd").getCommandSpec();
    assertThat(etcd.findOption("--workloads").description()[0]).contains(": " + names + " (");
  }

  @LintTest
  @Test
  void scriptListsEveryBenchmark() {
    String names = String.join(" ", Benchmark.commandLine(new Main()).getSubcommands().keySet());
    assertThat(Sources.root().resolve("bin/bench"))
        .content()
        .contains("# Benchmarks: " + names + " curator\n");
  }

  @LintTest
  @Test
  void documentedCommandsParse() throws IOException {
    List<String> commands = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Sources.root().resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        COMMAND
            .matcher(Files.readString(page))
            .results()
            .forEach(match -> commands.add(match.group(1).strip()));
      }
    }
    // The script starts this one itself, because it is built outside the reactor.
    assertThat(Sources.root().resolve("bin/bench")).content().contains("' curator '*)");
    commands.removeIf(command -> command.startsWith("curator"));
    assertThat(commands)
        .hasSizeGreaterThan(10)
        .allSatisfy(
            command -> Benchmark.commandLine(new Main()).parseArgs(command.split(" +", -1)));
  }
}
