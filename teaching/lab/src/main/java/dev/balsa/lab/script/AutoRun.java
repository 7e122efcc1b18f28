package dev.balsa.lab.script;

import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.BusyException;
import dev.balsa.lab.process.ProcessRegistry;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Student;
import dev.balsa.lab.transcript.Assignment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs and checks the whole lab unattended: steps 1a to 2c, the stale value scenario, and log
 * repair. Not thread-safe.
 */
public final class AutoRun {
  /** The maximum number of nodes that run concurrently. */
  public static final int SIZE_MAX = 5;

  /** The leader's pause after each repair step in an unattended run. */
  private static final double STEP_SECONDS = 0;

  private final RunPlan plan;
  private final Report report;

  public AutoRun(RunPlan plan, Report report) {
    this.plan = plan;
    this.report = report;
  }

  /**
   * Runs all steps.
   *
   * @return whether all checks passed
   * @throws BusyException if a port or the directory is in use
   */
  public boolean run() throws IOException, InterruptedException, BusyException {
    if (machine()) {
      mainSteps();
      killed();
      stale();
      LogRepairDemo.oneStep(plan, report, STEP_SECONDS);
      checkNoProcessesLeft("rebuild");
      LogRepairDemo.hintsAndSnapshots(plan, report);
      checkNoProcessesLeft("snapshot");
    }
    report.summary();
    return report.failures() == 0;
  }

  private boolean machine() throws IOException {
    report.section("Step 1a: the machine");
    MachineFacts facts = MachineFacts.gather(plan.layout("", 3));
    facts.lines().forEach(line -> report.print("     " + line));
    report.check(
        new Fact(
            Requirement.LC_01,
            facts.fault() == null,
            "no obstacles",
            facts.fault() == null ? "Java, directory and ports are usable" : facts.fault()));
    report.check(
        Fact.equal(
            Requirement.LC_02,
            plan.directory().toAbsolutePath().normalize().getFileName().toString(),
            plan.layout("", 3).directory().toAbsolutePath().normalize().getFileName().toString()));
    return facts.fault() == null;
  }

  private void mainSteps() throws IOException, InterruptedException, BusyException {
    report.section(
        "Step 2a: leader election and log replication (" + plan.directory() + ")",
        "A candidate needs votes from two of the three nodes. The leader commits an",
        "entry once a majority has stored it, and then every node applies it.");
    Directory.clear(plan.layout("", 3));
    try (LabCluster labCluster = LabCluster.create(plan, plan.layout("", 3), List.of(), report)) {
      new StartupChecks(labCluster, report).run();
      ThreeNodes three = new ThreeNodes(labCluster, report);
      three.firstValue();
      report.conclude("A majority elected a leader, and every node has its value.");
      report.section(
          "Step 2b: the leader stops (Ctrl-C)",
          "Without heartbeats, a follower's election timeout expires. The other two",
          "nodes are a majority, so they can elect a leader and commit entries.");
      long old = three.loseLeader(ThreeNodes.StopMode.CTRL_C).old();
      report.conclude("The cluster keeps working without its first leader.");
      report.section(
          "Step 2c: the old leader restarts",
          "Every node starts as a follower. The current leader sends it the entries",
          "that it missed, which does not require an election.");
      three.restartOldLeader(old);
      three.checkFileFormats();
      report.conclude("The old leader is a follower and has the value that it missed.");
    }
    checkNoProcessesLeft("");
    transcripts("", true);
  }

  private void killed() throws IOException, InterruptedException, BusyException {
    report.section(
        "Step 2b with crashes: kill -9 of two leaders in turn (" + plan.directory() + "/kill9)",
        "The cluster survives the first crash. After the second, one node is left,",
        "so writes fail until a majority is running again.");
    Layout layout = plan.layout("kill9", 3);
    Directory.clear(layout);
    try (LabCluster labCluster = LabCluster.create(plan, layout, List.of(), report)) {
      ThreeNodes three = new ThreeNodes(labCluster, report);
      labCluster.startAll();
      three.firstValue();
      three.loseLeader(ThreeNodes.StopMode.KILL);
      three.secondLoss();
      three.bothReturn();
      three.checkFileFormats();
      report.conclude("One node cannot commit, and two crashes lost no committed value.");
    }
    checkNoProcessesLeft("kill9");
    transcripts("kill9", false);
  }

  private void stale() throws IOException, InterruptedException, BusyException {
    report.section(
        "Five nodes: stale values and a network partition (" + plan.directory() + "/five)",
        "A node misses a write and restarts; clients must not read its old value.",
        "Then the leader is isolated, a file is deleted, and a log is corrupted.");
    Layout layout = plan.layout("five", 5);
    Directory.clear(layout);
    try (LabCluster labCluster = LabCluster.create(plan, layout, List.of("--no-demo"), report)) {
      FiveNodes five = new FiveNodes(labCluster, report);
      labCluster.startAll();
      five.staleValue();
      report.conclude("A linearizable read never returns a stale value.");
      five.minority();
      report.conclude("An isolated leader cannot commit, and its entry is overwritten.");
      five.deletedMirror();
      five.corruptStore();
      report.conclude("A node reports a deleted file, and does not start with a corrupt log.");
    }
    checkNoProcessesLeft("five");
  }

  /** Checks the nodes' transcripts as grading does. */
  private void transcripts(String inside, boolean withSteps) throws IOException {
    Path directory = plan.layout(inside, 3).directory();
    Assignment assignment =
        new Assignment(Student.of(directory).srn(), plan.variable(), plan.first(), plan.second());
    Inspection inspection = Inspection.ofNodes(directory, assignment);
    String fault = withSteps ? inspection.fault() : inspection.rejectionReason();
    report.check(
        new Fact(
            Requirement.LC_49,
            fault.isEmpty(),
            "transcripts that grading accepts",
            fault.isEmpty() ? inspection.moments().size() + " events" : fault));
  }

  private void checkNoProcessesLeft(String inside) throws IOException {
    List<Object> alive =
        new ArrayList<>(new ProcessRegistry(plan.layout(inside, 3).directory()).alive());
    ProcessHandle.current().descendants().filter(ProcessHandle::isAlive).forEach(alive::add);
    report.check(
        new Fact(
            Requirement.LC_45,
            alive.isEmpty(),
            "no process",
            alive.isEmpty() ? "all nodes have exited" : alive.toString()));
  }
}
