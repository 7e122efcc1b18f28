package dev.balsa.lab.script;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.lesson.Narrator;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Reproduces Figure 7 of the paper on real disks: a follower's log ends with uncommitted entries
 * from old terms, and the leader finds where the logs diverge. Not thread-safe.
 */
final class LogRepairScenario {
  /** The node that becomes the leader. */
  static final long LEADER = 1;

  /** The node whose log is repaired. */
  static final long FOLLOWER = 3;

  /** The terms of the leader's entries, as in the figure. */
  private static final List<Long> LEADER_TERMS = List.of(1L, 1L, 1L, 4L, 4L, 5L, 5L, 6L, 6L, 6L);

  /** The terms of follower (f) in the figure, truncated to the length of the leader's log. */
  private static final List<Long> FOLLOWER_TERMS = List.of(1L, 1L, 1L, 2L, 2L, 2L, 3L, 3L, 3L, 3L);

  private static final int COMMON = 3;
  private static final int CONFLICTING = 7;
  private static final int CONFLICTING_TERMS = 2;
  private static final String KEPT = "kept";
  private static final String LOST = "never committed";

  private final LabCluster labCluster;
  private final Report report;

  LogRepairScenario(LabCluster labCluster, Report report) {
    this.labCluster = labCluster;
    this.report = report;
  }

  /** Creates the data directories of the two nodes before their first start. */
  static void build(Layout layout) throws IOException {
    build(layout, LEADER, LEADER_TERMS);
    build(layout, FOLLOWER, FOLLOWER_TERMS);
  }

  private static void build(Layout layout, long node, List<Long> terms) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (int index = 1; index <= terms.size(); index++) {
      long term = terms.get(index - 1);
      boolean kept = index <= COMMON || node == LEADER;
      PutRequest put = PutRequest.of(Bytes.utf8("entry" + index), Bytes.utf8(kept ? KEPT : LOST));
      Bytes command = Commands.encode(put, StoreLimits.DEFAULT);
      entries.add(new Entry(index, term, EntryKind.COMMAND, command));
    }
    MemberConfig cluster = layout.cluster();
    try (DataDirectory directory =
            DataDirectory.open(layout.store(node), cluster.clusterId(), node, cluster.bootstrap());
        SegmentedLog log = directory.openLog(LogSettings.DEFAULT)) {
      log.append(new HardState(terms.getLast(), HardState.NONE), entries);
      log.sync();
    } catch (DataDirectoryException unusable) {
      throw new IOException(unusable);
    }
  }

  /**
   * Starts both nodes and checks that the leader repairs the follower's log.
   *
   * @param pauseMillis the leader's pause after each step
   */
  void run(boolean oneStep, long pauseMillis) throws IOException, InterruptedException {
    report.print("     index      1  2  3  4  5  6  7  8  9 10");
    report.print("     node 1   " + row(LEADER_TERMS) + "   the leader's entries, by term");
    report.print("     node 3   " + row(FOLLOWER_TERMS) + "   follower (f) in Figure 7");
    labCluster.startAndAwait(FOLLOWER);
    Poll.until("the .log of node " + FOLLOWER, () -> !labCluster.files(FOLLOWER).log().isEmpty());
    NodeFiles before = labCluster.files(FOLLOWER);
    report.check(
        new Fact(
            Requirement.LC_37,
            lines(before, LOST) == CONFLICTING && before.stateFields().isEmpty(),
            CONFLICTING + " lines with '" + LOST + "' in the .log and none in the .state_machine",
            "alone, node 3 has %d uncommitted entries in its .log and the state %s"
                .formatted(lines(before, LOST), before.stateFields())));
    labCluster.startAndAwait(LEADER);
    long millis = pauseMillis * CONFLICTING;
    Poll.value("the repair", millis, () -> Poll.require(equalLogs().passed(), "the logs differ"));
    report.await(Requirement.LC_38, () -> committed(before));
    // Each new leader starts its search at the end of its log, and adds a no-op entry to that log.
    long terms = labCluster.leader().term() - LEADER_TERMS.getLast();
    if (terms == 1) {
      Poll.until(
          "node " + LEADER + " to log the end of the repair",
          () -> labCluster.files(LEADER).console().contains(Narrator.MATCHES));
    }
    List<String> logged = repairLines();
    logged.forEach(line -> report.print("     node 1: " + line));
    labCluster.files(FOLLOWER).consoleLines().stream()
        .filter(line -> line.contains(Narrator.CONFLICT))
        .forEach(line -> report.print("     node 3: " + line));
    report.await(Requirement.LC_37, 0, this::equalLogs);
    if (terms == 1) {
      probes(logged, oneStep);
    } else {
      report.note("The repair spanned " + terms + " terms, so its probes are not counted.");
    }
  }

  private static String row(List<Long> terms) {
    return terms.stream().map(term -> "  " + term).collect(Collectors.joining());
  }

  private static long lines(NodeFiles files, String value) {
    return files.logLines().stream().filter(line -> line.command().containsValue(value)).count();
  }

  private Outcome equalLogs() throws IOException {
    NodeFiles leader = labCluster.files(LEADER);
    NodeFiles follower = labCluster.files(FOLLOWER);
    boolean equal =
        leader.log().equals(follower.log())
            && lines(leader, KEPT) == LEADER_TERMS.size()
            && leader.state().equals(follower.state())
            && leader.stateFields().size() == LEADER_TERMS.size();
    return equal
        ? Outcome.pass(
            "node 3's .log and .state_machine match node 1's; its seven conflicting entries are gone")
        : Outcome.fail(leader.log() + leader.state(), follower.log() + follower.state());
  }

  /** Returns the leader's console lines about the repair. */
  private List<String> repairLines() throws IOException {
    return labCluster.files(LEADER).consoleLines().stream().filter(Narrator::isProbe).toList();
  }

  private void probes(List<String> logged, boolean oneStep) {
    // If the leader's first request is lost, it first steps back over its own no-op entry.
    String overNoOp = "-> " + (LEADER_TERMS.size() + 1) + ".";
    long rejections =
        logged.stream()
            .filter(line -> line.contains(Narrator.STEP) && !line.endsWith(overNoOp))
            .distinct() // on a slow machine, a leader can send the same probe again
            .count();
    long probes = rejections + 1;
    long most = oneStep ? CONFLICTING + 1 : CONFLICTING_TERMS + 1;
    report.check(
        new Fact(
            Requirement.LC_38,
            oneStep ? probes == most : probes <= most,
            (oneStep ? "" : "at most ") + most + " probes",
            oneStep
                ? CONFLICTING + " conflicting entries took " + probes + " probes"
                : CONFLICTING_TERMS + " conflicting terms took " + probes + " probes"));
  }

  private Fact committed(NodeFiles before) throws IOException {
    NodeFiles after = labCluster.files(FOLLOWER);
    boolean untouched =
        after
            .log()
            .lines()
            .limit(COMMON)
            .toList()
            .equals(before.log().lines().limit(COMMON).toList());
    boolean logged =
        after.consoleLines().stream()
            .anyMatch(line -> line.startsWith("Entries " + (COMMON + 1)) && line.contains("10"));
    String expected = "entries 1 to 3 are unchanged, and 4 to 10 were replaced";
    boolean good = untouched && logged;
    return new Fact(
        Requirement.LC_38, good, expected, good ? expected : after.log() + after.console());
  }
}
