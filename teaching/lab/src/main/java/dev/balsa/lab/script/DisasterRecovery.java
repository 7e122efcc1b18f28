package dev.balsa.lab.script;

import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.Launch;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.mirror.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Kills all nodes, recovers one as a new cluster, and then restarts the others, as an operator
 * might by mistake, so that two clusters serve the same clients. Not thread-safe.
 */
final class DisasterRecovery implements AutoCloseable {
  private static final String NEW_CLUSTER = Layout.CLUSTER_NAME + "-recovered";
  private static final long END_MILLIS = 60_000;
  private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(3);

  private final LabCluster labCluster;
  private final Launch launch;
  private final long survivor;
  private final ChildProcess recovered;

  /**
   * Kills all nodes and recovers one of them.
   *
   * @param survivor a node with all acknowledged writes
   * @throws IOException if the node cannot be recovered or does not start afterward
   */
  DisasterRecovery(LabCluster labCluster, long survivor) throws IOException, InterruptedException {
    this.labCluster = labCluster;
    this.launch = Launch.current();
    this.survivor = survivor;
    labCluster
        .cluster()
        .kill(labCluster.cluster().aliveIds().stream().mapToLong(id -> id).toArray());
    List<String> member =
        List.of(
            "--id",
            Long.toString(survivor),
            "--data-dir",
            labCluster.layout().store(survivor).toString(),
            "--cluster");
    List<String> recover = new ArrayList<>(List.of("recover"));
    recover.addAll(member);
    recover.addAll(List.of(Layout.CLUSTER_NAME, "--as", NEW_CLUSTER, "--yes"));
    ChildProcess recovery = run("recover", recover);
    if (recovery.awaitExit(END_MILLIS) != 0) {
      throw new IOException("node " + survivor + " cannot be recovered: " + printed("recover"));
    }
    List<String> start = new ArrayList<>(List.of("node"));
    start.addAll(member);
    start.addAll(
        List.of(
            NEW_CLUSTER,
            "--members",
            survivor + "=" + labCluster.layout().address(survivor),
            "--client",
            "127.0.0.1:" + labCluster.layout().clientPort(survivor)));
    recovered = run("recovered", start);
    Poll.millisUntil(
        "the start of the recovered node " + survivor,
        END_MILLIS,
        () -> labCluster.view(survivor).isLeader());
  }

  /**
   * Restarts the other nodes as the former cluster, and checks that {@code status} reports two
   * clusters.
   */
  Fact startOthers() throws IOException, InterruptedException {
    for (long node : labCluster.layout().nodes()) {
      if (node != survivor) {
        labCluster.startAndAwait(node);
      }
    }
    Poll.millisUntil(
        "an election among the other nodes", END_MILLIS, () -> labCluster.leaderNow().isLeader());
    String endpoints =
        String.join(
            ",",
            labCluster.layout().nodes().stream()
                .map(node -> "127.0.0.1:" + labCluster.layout().clientPort(node))
                .toList());
    int exitCode = run("status", List.of("status", "--endpoints", endpoints)).awaitExit(END_MILLIS);
    String output = printed("status");
    boolean reported = exitCode == 1 && output.contains("different clusters");
    return new Fact(
        Requirement.LC_32,
        reported,
        "balsa status for all nodes reports two clusters",
        reported
            ? "status distinguishes two clusters: recovered node " + survivor + " and the others"
            : output);
  }

  private ChildProcess run(String name, List<String> arguments) throws IOException {
    Path output = labCluster.layout().hidden(name + ".out");
    return labCluster
        .cluster()
        .spawn(
            new ProcessBuilder(launch.with(arguments.toArray(String[]::new)))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile()));
  }

  private String printed(String name) throws IOException {
    return Files.readString(labCluster.layout().hidden(name + ".out"));
  }

  @Override
  public void close() {
    recovered.stop(SHUTDOWN_GRACE);
  }
}
