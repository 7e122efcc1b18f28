package dev.balsa.lab.script;

import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.process.BusyException;
import java.io.IOException;
import java.util.List;

/** How logs that differ become equal again, in the two ways there are. Used by one thread. */
public final class Repair {
  private static final String FOLDER_ONE_STEP = "rebuild";
  private static final String FOLDER_HINTS = "snapshot";

  /** The node that starts with an empty disk. */
  private static final long EMPTY = 2;

  private Repair() {}

  /**
   * Acts both.
   *
   * @param stepSeconds how long the leader rests at each step back; 0 to 60
   * @return whether every check was met
   */
  public static boolean run(RunPlan plan, Report report, double stepSeconds)
      throws IOException, InterruptedException, BusyException {
    oneStep(plan, report, stepSeconds);
    hintsAndSnapshots(plan, report);
    report.summary();
    return report.failures() == 0;
  }

  /** One step back for each refusal, as in Figure 2. */
  static void oneStep(RunPlan plan, Report report, double stepSeconds)
      throws IOException, InterruptedException, BusyException {
    report.section(
        "Log repair, one entry at a time (" + plan.folder() + "/" + FOLDER_ONE_STEP + ")",
        "Node 3 rejects AppendEntries until the preceding entry matches its own.",
        "After each rejection, the leader decrements nextIndex and retries.");
    List<String> options = List.of("--no-demo", "--one-step", Double.toString(stepSeconds));
    try (LabCluster labCluster = built(plan, FOLDER_ONE_STEP, options)) {
      new Rebuilding(labCluster, report).act(true);
    }
  }

  /** The refusals' hints, and then nodes that need what the log has forgotten. */
  static void hintsAndSnapshots(RunPlan plan, Report report)
      throws IOException, InterruptedException, BusyException {
    report.section(
        "Faster log repair, then snapshots (" + plan.folder() + "/" + FOLDER_HINTS + ")",
        "A rejection now carries a hint, so the leader skips the conflicting terms.",
        "Later it compacts its log, and followers that lag need a snapshot.");
    try (LabCluster labCluster = built(plan, FOLDER_HINTS, SnapshotPath.OPTIONS)) {
      new Rebuilding(labCluster, report).act(false);
      SnapshotPath path = new SnapshotPath(labCluster, report);
      path.emptyDisk(EMPTY);
      path.away(labCluster.aliveBut(labCluster.leader().node()).getLast());
    }
  }

  private static LabCluster built(RunPlan plan, String folder, List<String> options)
      throws IOException, BusyException {
    Layout layout = plan.layout(folder, 3);
    Folder.clear(layout);
    Rebuilding.build(layout);
    return LabCluster.set(plan, layout, options);
  }
}
