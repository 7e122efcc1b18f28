package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

class MainTest {
  @TempDir Path directory;

  @Test
  void missingCommandPrintsUsage() {
    Run run = Run.of();
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("balsa: Missing command", "Usage: balsa");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void logLineIncludesDate() {
    ZonedDateTime time = ZonedDateTime.of(2026, 3, 9, 7, 5, 2, 3_000_000, ZoneOffset.UTC);
    assertThat(String.format(Locale.ROOT, Main.LOG_FORMAT, time, "", "", "WARNING", "text"))
        .isEqualTo("2026-03-09 07:05:02.003 WARNING text%n".formatted());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "page",
        "node",
        "get",
        "put",
        "del",
        "status",
        "upgrade",
        "log cat",
        "log verify",
        "doctor",
        "simulate",
        "check-history",
        "faq",
        "completion"
      })
  void everyCommandHasHelpWithExamples(String command) {
    Run run = Run.of((command + " --help").split(" "));
    assertThat(run.code()).isZero();
    assertThat(run.out()).contains("Usage: balsa " + command, "Examples:");
  }

  @Test
  void helpIsIndependentOfLoadedCommands() {
    CommandLine all = Main.commandLine("");
    String inAll = all.getSubcommands().get("get").getUsageMessage(Ansi.OFF);
    assertThat(Run.of("get", "--help").out()).isEqualTo(inAll);
    assertThat(Main.commandLine("get").getSubcommands()).containsOnlyKeys("get");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gte x",
        "get",
        "get a b",
        "put a",
        "get --prefx a",
        "get --timeout x a",
        "get --timeout -1 a",
        "get --endpoints nowhere a",
        "get --endpoints host:0 a",
        "node",
        "node --node 1 --name a",
        "node --node x",
        "node --size 5",
        "node --data-dir d",
        "etcd --node 1",
        "etcd --name b --initial-cluster a=http://127.0.0.1:1",
        "etcd --name a --initial-cluster a",
        "log",
        "log cat",
        "log cat --node 0",
        "log cat d --node 1",
        "faq no-such-question",
        "simulate --seeds 0",
        "simulate --seeds x",
        "simulate --seed",
        "simulate --seed 1 --shrink 2",
        "simulate --seed 1 --seeds 2",
        "simulate --seed 1 --from 2",
        "simulate --speed --threads 2",
        "simulate --seeds 1 --threads 0",
        "simulate 17",
        "check-history",
        "--unknown"
      })
  void usageErrorExitsWith2WithoutStackTrace(String line) {
    Run run = Run.of(line.split(" "));
    assertThat(run.code()).as(run.err()).isEqualTo(2);
    assertThat(run.err()).startsWith("balsa: ").doesNotContain("\tat ");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void usesColorsOnlyOnTerminals() {
    assertThat(Run.of("gte").err()).doesNotContain("\u001b[");
    StringWriter err = new StringWriter();
    Main.run(
        new String[] {"gte"}, new PrintWriter(new StringWriter()), new PrintWriter(err), Ansi.ON);
    assertThat(err.toString()).contains("\u001b[");
  }

  @Test
  void debugPrintsStackTrace() throws Exception {
    String endpoint = "127.0.0.1:" + Ports.reserve();
    assertThat(Run.of("get", "--endpoints", endpoint, "x").err()).doesNotContain("\tat ");
    Run run = Run.of("get", "--debug", "--endpoints", endpoint, "x");
    assertThat(run.code()).isEqualTo(7);
    assertThat(run.err()).contains("ClientException");
  }

  @Test
  void completionIncludesCommands() {
    Run run = Run.of("completion");
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .contains("complete ", "doctor", "verify", "--serializable", "rebuild", "--shrink");
  }

  @Test
  @SystemTest
  void clientCommandsLoadNeitherTheServerNorTheLab() throws Exception {
    Path log = directory.resolve("classes");
    Process process =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xlog:class+load:file=" + log,
                    "-cp",
                    System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path")),
                    Main.class.getName(),
                    "get",
                    "--endpoints",
                    "127.0.0.1:" + Ports.reserve(),
                    "x"))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("out").toFile())
            .start();
    Await.result(process.onExit());
    assertThat(Files.readString(directory.resolve("out")))
        .contains("balsa faq the-cluster-is-unavailable");
    assertThat(process.exitValue()).isEqualTo(7);
    String classes = Files.readString(log);
    assertThat(classes).contains("dev.balsa.cli.client.GetCommand");
    for (String packageName :
        List.of(
            "dev.balsa.server.transport.",
            "dev.balsa.node.driver.RaftNode ",
            "dev.balsa.lab.",
            "dev.balsa.simulator.",
            "tools.jackson.")) {
      assertThat(classes).doesNotContain(" " + packageName);
    }
  }
}
