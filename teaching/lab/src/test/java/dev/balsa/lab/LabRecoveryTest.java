package dev.balsa.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.Signals;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.ProcessRecord;
import dev.balsa.lab.process.ProcessRegistry;
import dev.balsa.lab.script.LabCluster;
import dev.balsa.lab.script.Report;
import dev.balsa.lab.script.RunPlan;
import dev.balsa.lab.script.ThreeNodes;
import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that the lab survives stalled nodes and its own interrupted runs. */
@SystemTest
class LabRecoveryTest {
  /** This warning is true if a slow machine makes the test's pause outlast a handshake's limit. */
  private static final String PAUSE_WARNING =
      ".*\\RWARNING: member \\d at \\S+ may be paused or overloaded: no handshake response .*\\R";

  @TempDir private Path directory;

  /** The lab starts nodes with its own command line, so it needs a separate process. */
  static final class Main {
    private Main() {}

    public static void main(String[] words) throws Exception {
      String[] rest = Arrays.copyOfRange(words, 1, words.length);
      switch (words[0]) {
        case "node" -> NodeMain.main(words);
        case "lab" -> System.exit(new CommandLine(new LabCommand()).execute(rest));
        case "slow" -> startSlowly(Path.of(rest[0]), Integer.parseInt(rest[1]));
        default -> System.exit(runWithStalledLeader(Path.of(rest[0]), Integer.parseInt(rest[1])));
      }
    }

    /** Keeps a node from starting until the lab has reported that it is waiting. */
    private static void startSlowly(Path directory, int basePort) throws Exception {
      RunPlan plan = new LabOptions().plan(/* isAttended= */ true);
      try (Report report = new Report(System.out, directory.resolve("transcript.txt"));
          LabCluster cluster =
              LabCluster.create(plan, new Layout(directory, 1, basePort), List.of(), report)) {
        ChildProcess process = cluster.cluster().start(1);
        process.pause();
        FutureTask<Object> started =
            new FutureTask<>(() -> {
              cluster.awaitResponse(1);
              return cluster.slowStart();
            });
        Thread.ofPlatform().daemon().start(started);
        Await.until("the start is reported as slow", () -> cluster.slowStart().isPresent());
        process.resume();
        System.out.println("started: " + started.get());
      }
    }

    private static int runWithStalledLeader(Path directory, int basePort) throws Exception {
      RunPlan plan = new RunPlan(directory, basePort, 500, Long.MAX_VALUE, "V", "a", "b");
      try (Report report = new Report(System.out, directory.resolve("transcript.txt"));
          LabCluster cluster = LabCluster.create(plan, plan.layout("", 3), List.of(), report)) {
        ThreeNodes three = new ThreeNodes(cluster, report);
        cluster.startAll();
        three.firstValue();
        long stalled = cluster.leader().node();
        long term = cluster.view(stalled).term();
        ChildProcess process = cluster.cluster().process(stalled);
        Signals.pause(process.pid());
        Await.until("an additional election", () -> cluster.view(stalled % 3 + 1).term() > term);
        Signals.resume(process.pid());
        three.restartOldLeader(three.loseLeader(ThreeNodes.StopMode.CTRL_C).old());
        return report.failures();
      }
    }
  }

  @Test
  void additionalElectionIsANoteAndNodesPrintNoWarnings() throws Exception {
    Layout layout = LabNodeTest.freeLayout(directory, 3);
    assertThat(balsa("stall", directory.toString(), Integer.toString(layout.basePort())))
        .containsPattern("note This run had \\d+ elections instead of 2")
        .contains("rejoined as a follower");
    for (long node : layout.nodes()) {
      String errors = Files.readString(layout.hidden("node" + node + ".err"));
      assertThat(errors.replaceAll(PAUSE_WARNING, "")).isEmpty();
    }
  }

  @Test
  void slowStartIsReportedAndAwaited() throws Exception {
    String port = Integer.toString(LabNodeTest.freeLayout(directory, 1).basePort());
    assertThat(balsa("slow", directory.toString(), port))
        .containsPattern("note Node 1 is still starting after \\d+ s.")
        .contains("started: Optional.empty");
  }

  @Test
  void tmuxResumesOrReplacesTheSessionOfAClosedTerminal() throws Exception {
    Prerequisites.program("tmux");
    String dir = directory.resolve("Sem6#DS ##[#{x}/lab;").toString();
    String port = Integer.toString(LabNodeTest.freeLayout(directory, 1).basePort());
    String[] tmux = {"lab", "tmux", "--detached", "--size=1", "--dir", dir, "--base-port", port};
    ProcessRegistry registry = new ProcessRegistry(Path.of(dir));
    try {
      balsa(tmux);
      Await.until("the node runs", () -> !registry.alive().isEmpty());
      List<ProcessRecord> running = registry.alive();
      balsa(tmux);
      assertThat(registry.alive()).isEqualTo(running);

      registry.stopAll();
      balsa(tmux);
      Await.until("the node runs again", () -> !registry.alive().isEmpty());
    } finally {
      registry.stopAll();
      start(List.of("tmux", "-L", "balsa-lab", "kill-server")).waitFor();
    }
  }

  /** Runs a command that must succeed, and returns its output. */
  private String balsa(String... arguments) throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1"));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=deny");
    command.add(Main.class.getName());
    command.addAll(List.of(arguments));
    Process process = start(command);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private Process start(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // A process cannot read its own command line if that is as long as the class path.
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    // A private tmux server, so that a user's lab is not affected.
    builder.environment().put("TMUX_TMPDIR", directory.toString());
    return builder.start();
  }
}
