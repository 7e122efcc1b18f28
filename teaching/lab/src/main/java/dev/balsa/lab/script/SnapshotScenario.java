package dev.balsa.lab.script;

import dev.balsa.faults.ChildProcess;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.FileFormats;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.lesson.Narrator;
import java.io.IOException;
import java.util.List;

/**
 * Checks that a node receives a snapshot if it needs entries that the leader has compacted. Not
 * thread-safe.
 */
final class SnapshotScenario {
  /** Options that trigger a snapshot after a few dozen writes. */
  static final List<String> OPTIONS =
      List.of("--no-demo", "--snapshot-every", "4KiB", "--snapshot-kept", "0");

  private static final int WRITES = 40;
  private static final int KEYS = 10;
  private static final int VALUE_CHARACTERS = 200;
  private static final long REQUEST_MILLIS = 5_000;

  private final LabCluster labCluster;
  private final Report report;

  SnapshotScenario(LabCluster labCluster, Report report) {
    this.labCluster = labCluster;
    this.report = report;
  }

  /** Starts a node for the first time after the others have compacted their logs. */
  void emptyDisk(long node) throws IOException, InterruptedException {
    forceCompaction("empty disk");
    labCluster.startAndAwait(node);
    caughtUp(node, "which started with an empty disk");
  }

  /** Stops a node until the others have compacted past the end of its log, and then restarts it. */
  void laggingNode(long node) throws IOException, InterruptedException {
    ChildProcess process = labCluster.cluster().process(node);
    process.kill();
    process.awaitExit(REQUEST_MILLIS);
    forceCompaction("away");
    labCluster.startAndAwait(node);
    caughtUp(node, "which was down");
    report.check(new FileFormats.Parse(labCluster.files(labCluster.cluster().aliveIds())));
  }

  /** Writes enough data to make the leader compact its log. */
  private void forceCompaction(String value) throws IOException, InterruptedException {
    long leader = labCluster.leader().node();
    long before = compactions(leader);
    for (int i = 0; i < WRITES; i++) {
      String text = value + " " + i + " " + "x".repeat(VALUE_CHARACTERS);
      labCluster.put(leader, "key" + i % KEYS, text);
    }
    report.check(
        Requirement.LC_39,
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () -> {
              List<String> logged = lines(labCluster.files(leader), Narrator.COMPACTED);
              return new Fact(
                  Requirement.LC_39,
                  logged.size() > before,
                  "node " + leader + " to report a log compaction",
                  logged.isEmpty() ? "" : "node " + leader + ": " + logged.getLast());
            }));
  }

  private long compactions(long node) throws IOException {
    return lines(labCluster.files(node), Narrator.COMPACTED).size();
  }

  private static List<String> lines(NodeFiles files, String text) {
    return files.consoleLines().stream().filter(line -> line.contains(text)).toList();
  }

  private void caughtUp(long node, String what) throws IOException, InterruptedException {
    report.check(Requirement.LC_39, equalStates(node, what));
    report.check(
        Requirement.LC_39,
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () -> {
              long leader = labCluster.leaderNow().node();
              List<String> sent =
                  lines(
                      labCluster.files(leader), Narrator.SENDS + labCluster.layout().address(node));
              List<String> came = lines(labCluster.files(node), Narrator.INSTALLED);
              return new Fact(
                  Requirement.LC_39,
                  !sent.isEmpty() && !came.isEmpty(),
                  "console lines from both the sender and the receiver, not " + sent + came,
                  came.isEmpty() ? "" : "node " + node + ": " + came.getLast());
            }));
  }

  private Outcome equalStates(long node, String what) throws InterruptedException {
    return Poll.until(
        LabCluster.TIMEOUT_MILLIS,
        () -> {
          NodeFiles leader = labCluster.files(labCluster.leaderNow().node());
          NodeFiles other = labCluster.files(node);
          return new Fact(
              Requirement.LC_39,
              !other.stateFields().isEmpty() && leader.state().equals(other.state()),
              leader.state(),
              "node "
                  + node
                  + ", "
                  + what
                  + ", has all "
                  + other.stateFields().size()
                  + " keys and "
                  + other.logLines().size()
                  + " commands in its log");
        });
  }
}
