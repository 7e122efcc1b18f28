package dev.balsa.lab.script;

import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.FileFormatChecks;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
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

  private static final int WRITES_MIN = 40;
  private static final int WRITES_MAX = 400;
  private static final int KEYS = 10;
  private static final int VALUE_CHARACTERS = 200;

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
    labCluster.kill(node);
    forceCompaction("away");
    labCluster.startAndAwait(node);
    caughtUp(node, "which was down");
    report.check(new FileFormatChecks.Parse(labCluster.files(labCluster.cluster().aliveIds())));
  }

  /** Writes until every running node, as a possible leader, has discarded its current entries. */
  private void forceCompaction(String value) throws IOException, InterruptedException {
    NodeView leader = labCluster.leader();
    // The leader keeps its entries for longer if the stopped node has just received a snapshot.
    for (int i = 0; i < WRITES_MIN || (i < WRITES_MAX && !hasCompacted(leader)); i++) {
      String text = value + " " + i + " " + "x".repeat(VALUE_CHARACTERS);
      labCluster.put(leader.node(), "key" + i % KEYS, text);
    }
    for (long node : labCluster.cluster().aliveIds()) {
      report.await(
          Requirement.LC_39,
          () -> {
            String line = lastLine(node, Narrator.COMPACTED);
            return new Fact(
                Requirement.LC_39,
                compactedIndex(line) > leader.lastIndex(),
                "a compaction beyond index " + leader.lastIndex(),
                "node " + node + ": " + line);
          });
    }
  }

  private boolean hasCompacted(NodeView before) throws IOException {
    return labCluster.files(before.node()).consoleLines().stream()
        .filter(line -> line.contains(Narrator.COMPACTED))
        .anyMatch(line -> compactedIndex(line) > before.lastIndex());
  }

  private static long compactedIndex(String line) {
    return Long.parseLong(line.replaceAll("\\D", ""));
  }

  private String lastLine(long node, String text) throws IOException {
    return labCluster.files(node).consoleLines().reversed().stream()
        .filter(line -> line.contains(text))
        .findFirst()
        .orElseThrow(() -> new IOException("node " + node + " has not logged '" + text + "'"));
  }

  private void caughtUp(long node, String what) throws IOException, InterruptedException {
    String sends = Narrator.SENDS + labCluster.layout().address(node);
    Poll.until(
        "a leader to log '" + sends + "'",
        () -> labCluster.files().stream().anyMatch(each -> each.console().contains(sends)));
    report.await(
        Requirement.LC_39,
        0,
        () -> Outcome.pass("node " + node + ": " + lastLine(node, Narrator.INSTALLED)));
    report.await(Requirement.LC_39, 0, () -> equalStates(node, what));
  }

  private Outcome equalStates(long node, String what) throws IOException {
    NodeFiles own = labCluster.files(node);
    for (NodeFiles other : labCluster.files(labCluster.aliveExcept(node))) {
      if (own.stateFields().isEmpty() || !own.state().equals(other.state())) {
        return Outcome.fail(other.state(), own.state());
      }
    }
    return Outcome.pass(
        "node %d, %s, has all %d keys; commands in its log: %d"
            .formatted(node, what, own.stateFields().size(), own.logLines().size()));
  }
}
