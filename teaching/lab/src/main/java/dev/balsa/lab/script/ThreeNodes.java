package dev.balsa.lab.script;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.faults.ChildProcess;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.FileFormats;
import dev.balsa.lab.check.Leadership;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.check.Writes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Steps 2a, 2b and 2c on three nodes: the first election and write, the loss of the leader, and its
 * restart. Not thread-safe.
 */
public final class ThreeNodes {
  /** How long a minority is observed, which is several election timeouts. */
  static final long NO_LEADER_MILLIS = 1_500;

  private static final long IDLE_MILLIS = 2_000;
  private static final long EXIT_MILLIS = 5_000;
  private static final int INTERRUPTED = 130;
  private static final int KILLED = 137;

  /** The way in which a leader is stopped. */
  public enum StopMode {
    /** Ctrl-C. */
    CTRL_C,
    /** {@code kill -9}. */
    KILL
  }

  private final LabCluster labCluster;
  private final RunPlan plan;
  private final Report report;

  public ThreeNodes(LabCluster labCluster, Report report) {
    this.labCluster = labCluster;
    this.plan = labCluster.plan();
    this.report = report;
  }

  /** Checks that all nodes agree on a leader and that its demo client writes the first value. */
  public void firstValue() throws IOException, InterruptedException {
    report.check(Requirement.LC_24, labCluster.awaitLeader());
    long pause = plan.pauseMillis();
    long limit = pause + LabCluster.TIMEOUT_MILLIS;
    Outcome written =
        Poll.until(
            limit, () -> new Writes.SameFirst(labCluster.files(), plan.variable(), plan.first()));
    report.check(
        Requirement.LC_25,
        written.passed()
            ? Outcome.pass(plan.first() + " after a pause of " + pause + " ms")
            : written);
    report.check(Requirement.LC_26, written);
    long leader = labCluster.leader().node();
    report.check(Requirement.LC_21, doneOnce(leader, Map.of()));
    checkFileFormats();
  }

  /** Checks the format and consistency of the nodes' files. */
  public void checkFileFormats() throws IOException {
    List<NodeFiles> files = labCluster.files();
    report.check(new FileFormats.PythonStyle(files));
    report.check(new FileFormats.Storage(files, Map.of()));
    report.check(new FileFormats.StateIsFold(files));
    report.check(new FileFormats.Parse(files));
  }

  /** Checks that an idle cluster keeps its term and leader. */
  public void quiet() throws IOException, InterruptedException {
    List<NodeView> before = labCluster.views();
    Poll.watch(IDLE_MILLIS);
    report.check(new Leadership.Quiet(before, labCluster.views(), IDLE_MILLIS / 1e3));
  }

  /**
   * Stops the leader, waits until the other nodes have the second value, and returns the old
   * leader's number.
   */
  public long loseLeader(StopMode stopMode) throws IOException, InterruptedException {
    NodeView old = labCluster.leader();
    List<Long> survivors = labCluster.aliveExcept(old.node());
    Map<Long, NodeFiles> before = byNode(labCluster.files());
    ChildProcess process = labCluster.cluster().process(old.node());
    String printed = labCluster.printed(old.node());
    long begun = System.nanoTime();
    if (stopMode == StopMode.CTRL_C) {
      process.interrupt();
    } else {
      process.kill();
    }
    Poll.millisUntil(
        "the election of a new leader",
        LabCluster.TIMEOUT_MILLIS,
        () -> labCluster.files(survivors).stream().allMatch(each -> newLeader(each, before)));
    long millis = (System.nanoTime() - begun) / 1_000_000;
    ended(old.node(), process, stopMode, printed);
    NodeView leader = labCluster.leader();
    List<List<String>> lines =
        labCluster.files(survivors).stream()
            .map(each -> each.consoleSince(before(before, each)))
            .toList();
    String address = labCluster.layout().address(leader.node());
    report.check(new Leadership.Failover(lines, address, old.term(), leader.term(), millis));
    secondValue(old.node(), leader.node(), survivors, before);
    return old.node();
  }

  private static boolean newLeader(NodeFiles now, Map<Long, NodeFiles> before) {
    List<String> since = now.consoleSince(before(before, now));
    return !since.isEmpty() && !now.leader().equals("None") && !now.leader().isEmpty();
  }

  private void ended(long node, ChildProcess process, StopMode stopMode, String printedBefore)
      throws IOException, InterruptedException {
    int code = process.awaitExit(EXIT_MILLIS);
    if (stopMode == StopMode.KILL) {
      report.note("node " + node + " exited with code " + code + " (" + KILLED + " is kill -9)");
      return;
    }
    String farewell = labCluster.printed(node).substring(printedBefore.length());
    boolean good =
        code == INTERRUPTED
            && farewell.lines().count() == 1
            && !labCluster.errors(node).contains("\tat ");
    report.check(
        new Fact(
            Requirement.LC_23,
            good,
            "one line and exit code 130",
            "'" + farewell.strip() + "', exit code " + code));
  }

  private void secondValue(long old, long leader, List<Long> survivors, Map<Long, NodeFiles> before)
      throws IOException, InterruptedException {
    Outcome second =
        Poll.until(
            plan.pauseMillis() + LabCluster.TIMEOUT_MILLIS,
            () ->
                new Writes.SecondAdded(
                    labCluster.files(survivors), plan.variable(), plan.first(), plan.second()));
    report.check(Requirement.LC_28, second);
    report.check(
        new Writes.Untouched(Requirement.LC_28, before(before, old), labCluster.files(old)));
    report.check(Requirement.LC_21, doneOnce(leader, before));
  }

  private Outcome doneOnce(long leader, Map<Long, NodeFiles> before) throws InterruptedException {
    return Poll.until(
        LabCluster.TIMEOUT_MILLIS,
        () -> {
          Map<Long, List<String>> lines = new HashMap<>();
          for (NodeFiles each : labCluster.files(labCluster.cluster().aliveIds())) {
            lines.put(each.node(), each.consoleSince(before(before, each)));
          }
          return new Writes.DoneOnce(lines, leader, plan.variable());
        });
  }

  /**
   * Restarts the old leader, and checks that it catches up as a follower and does not write again.
   */
  public void restartOldLeader(long old) throws IOException, InterruptedException {
    NodeFiles before = labCluster.files(old);
    NodeView leader = followAgain(old);
    staysQuiet(old, leader, before);
  }

  /**
   * Restarts the old leader, checks that it catches up as a follower, and returns the current
   * leader.
   */
  private NodeView followAgain(long old) throws IOException, InterruptedException {
    NodeView leader = labCluster.leader();
    labCluster.startAndAwait(old);
    long begun = System.nanoTime();
    Outcome caughtUp =
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () ->
                new Writes.CaughtUp(
                    labCluster.files(old),
                    labCluster.files(labCluster.aliveExcept(old)),
                    labCluster.view(old),
                    labCluster.leaderNow(),
                    leader,
                    (System.nanoTime() - begun) / 1_000_000));
    report.check(Requirement.LC_30, caughtUp);
    return leader;
  }

  private void staysQuiet(long old, NodeView leader, NodeFiles before)
      throws IOException, InterruptedException {
    String name = labCluster.layout().address(leader.node());
    report.check(
        Requirement.LC_19,
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () ->
                Fact.equal(
                    Requirement.LC_19,
                    List.of(NodeFiles.LEADER_LINE + name),
                    labCluster.files(old).consoleSince(before))));
    Poll.watch(plan.pauseMillis() + 500);
    NodeFiles after = labCluster.files(old);
    report.check(new Writes.NotDone(Requirement.LC_31, old, after.consoleSince(before)));
    report.check(
        new Fact(
            Requirement.LC_16,
            after.console().startsWith(before.console()),
            before.console(),
            after.consoleLines().size()
                + " lines, the first "
                + before.consoleLines().size()
                + " unchanged"));
  }

  /**
   * Kills a second leader, and checks that the remaining node is not elected, rejects a write and
   * changes nothing.
   */
  public void secondLoss() throws IOException, InterruptedException {
    ChildProcess leader = labCluster.cluster().process(labCluster.leader().node());
    leader.kill();
    leader.awaitExit(EXIT_MILLIS);
    long last = labCluster.cluster().aliveIds().getFirst();
    Poll.millisUntil(
        "the loss of the leader",
        LabCluster.TIMEOUT_MILLIS,
        () -> labCluster.files(last).leader().equals("None"));
    NodeFiles before = labCluster.files(last);
    Optional<ClientException> failure = labCluster.tryPut(last, plan.variable(), "lost", 8_000);
    boolean rejected =
        failure.orElse(null) instanceof ClientException.NotDone rejection
            && rejection.responded()
            && !rejection.reason().isBlank();
    report.check(
        new Fact(
            Requirement.LC_29,
            rejected,
            "a rejection with a reason",
            "the client received " + LabCluster.describe(failure)));
    Poll.watch(NO_LEADER_MILLIS);
    report.check(new Leadership.NoLeader(Requirement.LC_29, labCluster.views(), NO_LEADER_MILLIS));
    NodeFiles after = labCluster.files(last);
    boolean same = before.log().equals(after.log()) && before.state().equals(after.state());
    report.check(
        new Fact(
            Requirement.LC_29,
            same,
            before.log() + before.state(),
            "the log and state machine of node "
                + last
                + " are "
                + (same ? "unchanged" : after.log() + after.state())));
  }

  /**
   * Restarts both stopped nodes, and checks that a leader is elected and does not repeat the second
   * write.
   */
  public void bothReturn() throws IOException, InterruptedException {
    labCluster.startAll();
    report.check(Requirement.LC_24, labCluster.awaitLeader());
    Poll.watch(plan.pauseMillis() + 500);
    report.check(
        Requirement.LC_28,
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () ->
                new Writes.SecondAdded(
                    labCluster.files(), plan.variable(), plan.first(), plan.second())));
    report.check(new Leadership.LossOnce(labCluster.files()));
  }

  private static Map<Long, NodeFiles> byNode(List<NodeFiles> files) {
    Map<Long, NodeFiles> byNode = new HashMap<>();
    files.forEach(each -> byNode.put(each.node(), each));
    return byNode;
  }

  private static NodeFiles before(Map<Long, NodeFiles> before, NodeFiles now) {
    return before(before, now.node());
  }

  private static NodeFiles before(Map<Long, NodeFiles> before, long node) {
    NodeFiles files = before.get(node);
    return files == null ? new NodeFiles(node, "", "", "", "") : files;
  }
}
