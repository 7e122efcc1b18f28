package dev.balsa.lab.script;

import dev.balsa.faults.LocalMember;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.LeadershipChecks;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.process.LabNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Checks valid and invalid ways of starting nodes. Not thread-safe. */
public final class StartupChecks {
  private static final int WRONG_USAGE = 2;
  private static final int RUNNING_ALREADY = 3;

  private final LabCluster labCluster;
  private final Report report;

  public StartupChecks(LabCluster labCluster, Report report) {
    this.labCluster = labCluster;
    this.report = report;
  }

  /** Runs all startup checks and leaves all nodes running. */
  public void run() throws IOException, InterruptedException {
    unknownNode();
    oneAlone();
    majority();
    startLines();
    secondCopy(labCluster.layout().nodes().getLast());
  }

  /** Starts the last node and checks that it cannot become the leader alone. */
  public void oneAlone() throws IOException, InterruptedException {
    labCluster.startAndAwait(labCluster.layout().nodes().getLast());
    report.event("Node " + labCluster.layout().size() + " starts alone.");
    Poll.watch(ThreeNodes.NO_LEADER_MILLIS);
    report.check(
        new LeadershipChecks.NoLeader(
            Requirement.LC_09,
            labCluster.views(labCluster.cluster().aliveIds()),
            ThreeNodes.NO_LEADER_MILLIS));
  }

  /** Starts a second node to form a majority, and then the remaining nodes. */
  public void majority() throws IOException, InterruptedException {
    labCluster.startAndAwait(labCluster.layout().nodes().getFirst());
    report.await(
        Requirement.LC_09,
        0,
        () ->
            Outcome.pass(
                "node 1 started too, and the two elected node "
                    + labCluster.leaderAmong(labCluster.cluster().aliveIds()).node()));
    labCluster.startAll();
  }

  private void unknownNode() throws IOException, InterruptedException {
    long unknown = labCluster.layout().size() + 1L;
    List<String> before = LabCluster.listing(labCluster.layout().directory());
    int code = labCluster.failToStart(unknown);
    String errors = labCluster.errors(unknown);
    LocalMember files = LabNodes.member(labCluster.layout(), unknown);
    Files.delete(files.output());
    Files.delete(files.errors());
    List<String> after = LabCluster.listing(labCluster.layout().directory());
    boolean good = code == WRONG_USAGE && !errors.isBlank() && before.equals(after);
    report.check(
        new Fact(
            Requirement.LC_08,
            good,
            "exit code 2, a reason, no new file",
            "node " + unknown + " of 3: exit code " + code + ", '" + firstLine(errors) + "'"));
  }

  private void secondCopy(long node) throws IOException, InterruptedException {
    String pid = Long.toString(labCluster.cluster().process(node).pid());
    int length = labCluster.errors(node).length();
    int code = labCluster.failToStart(node);
    String errors = labCluster.errors(node).substring(length);
    report.check(
        new Fact(
            Requirement.LC_08,
            code == RUNNING_ALREADY && errors.contains(pid),
            "exit code 3 and process id " + pid,
            "second copy of node "
                + node
                + ": exit code "
                + code
                + ", '"
                + firstLine(errors)
                + "'"));
  }

  /** A node responds to requests shortly before it registers its process and prints its line. */
  private void startLines() throws IOException, InterruptedException {
    for (long node : labCluster.layout().nodes()) {
      String address = labCluster.layout().address(node);
      report.await(
          Requirement.LC_07,
          () -> {
            String printed = labCluster.printed(node).strip();
            boolean good = printed.lines().count() == 1 && printed.contains(address);
            return new Fact(
                Requirement.LC_07, good, "one line with " + address, "'" + printed + "'");
          });
    }
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
