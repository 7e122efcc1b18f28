package dev.balsa.lab.script;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.BusyException;
import java.io.IOException;
import java.util.List;

/**
 * Demonstrates log repair, first one entry at a time and then with conflict hints and snapshots.
 * Not thread-safe.
 */
public final class LogRepairDemo {
  private static final String DIRECTORY_ONE_STEP = "rebuild";
  private static final String DIRECTORY_HINTS = "snapshot";

  /** The node that starts with an empty disk. */
  private static final long EMPTY = 2;

  private LogRepairDemo() {}

  /**
   * Runs both demonstrations.
   *
   * @param stepSeconds the leader's pause after each decrement of nextIndex, 0 to 60
   * @return whether all checks passed
   */
  public static boolean run(RunPlan plan, Report report, double stepSeconds)
      throws IOException, InterruptedException, BusyException {
    oneStep(plan, report, stepSeconds);
    hintsAndSnapshots(plan, report);
    report.summary();
    return report.failures() == 0;
  }

  /** Repairs a log by decrementing nextIndex once per rejection, as in Figure 2. */
  static void oneStep(RunPlan plan, Report report, double stepSeconds)
      throws IOException, InterruptedException, BusyException {
    report.section(
        "Log repair, one entry at a time (" + plan.directory() + "/" + DIRECTORY_ONE_STEP + ")",
        "Node 3 rejects AppendEntries until the preceding entry matches its own.",
        "After each rejection, the leader decrements nextIndex and retries.");
    List<String> options = List.of("--no-demo", "--one-step", Double.toString(stepSeconds));
    try (LabCluster labCluster = built(plan, report, DIRECTORY_ONE_STEP, options)) {
      new LogRepairScenario(labCluster, report).run(true, Math.round(stepSeconds * 1_000));
      report.conclude("The leader finds the last matching entry and replaces everything after it.");
    }
  }

  /** Repairs a log using conflict hints, and then catches up nodes that need compacted entries. */
  static void hintsAndSnapshots(RunPlan plan, Report report)
      throws IOException, InterruptedException, BusyException {
    report.section(
        "Faster log repair, then snapshots (" + plan.directory() + "/" + DIRECTORY_HINTS + ")",
        "A rejection now carries a hint, so the leader skips the conflicting terms.",
        "Later it compacts its log, and followers that lag need a snapshot.");
    try (LabCluster labCluster = built(plan, report, DIRECTORY_HINTS, SnapshotScenario.OPTIONS)) {
      new LogRepairScenario(labCluster, report).run(false, 0);
      report.conclude("Hints let the leader skip conflicting entries instead of probing each one.");
      SnapshotScenario path = new SnapshotScenario(labCluster, report);
      path.emptyDisk(EMPTY);
      path.laggingNode(labCluster.aliveExcept(labCluster.leader().node()).getLast());
      report.conclude("A follower that needs discarded entries receives a snapshot.");
    }
  }

  private static LabCluster built(
      RunPlan plan, Report report, String directory, List<String> options)
      throws IOException, BusyException {
    Layout layout = plan.layout(directory, 3);
    Directory.clear(layout);
    LogRepairScenario.build(layout);
    return LabCluster.create(plan, layout, options, report);
  }
}
