package dev.balsa.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.etcd.client.Rpc;
import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.history.CheckResult;
import dev.balsa.faults.history.Checkers;
import dev.balsa.faults.history.ClientHistory;
import dev.balsa.faults.run.Fault;
import dev.balsa.faults.run.FaultRun;
import dev.balsa.faults.workload.TextRequests;
import dev.balsa.faults.workload.Workload;
import dev.balsa.lab.check.Criterion;
import dev.balsa.lab.check.FileFormatChecks;
import dev.balsa.lab.check.LeadershipChecks;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.BusyException;
import dev.balsa.lab.process.LabNodes;
import dev.balsa.lab.script.Poll;
import dev.balsa.testing.Await;
import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into lab nodes, whose files and timeouts {@code check-faults} does not cover.
 *
 * <p>The nodes take frequent snapshots, and the faults are short: kills, membership changes, wrong
 * member lists and stale directories. Besides the writes and the history, the test checks that the
 * nodes' files always parse, and agree at the end.
 */
@SystemTest
@CampaignOnly
class LabFaultsTest {
  private static final int ROUNDS = 20;

  private final Layout layout;

  LabFaultsTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    layout = LabNodeTest.freeLayout(directory, 3);
  }

  @Test
  void writesAndFilesSurviveFrequentFaults() throws Exception {
    List<Fault> faults = new ArrayList<>(Collections.nCopies(5, Fault.KILL));
    faults.addAll(
        List.of(Fault.KILL_TWO, Fault.WRONG_MEMBERS, Fault.STALE_DIRECTORY, Fault.MEMBERSHIP));
    // Snapshots are so frequent that a node which was down for a while needs one.
    try (LocalCluster cluster =
        cluster("--no-demo", "--snapshot-every=16KiB", "--snapshot-kept=4KiB")) {
      cluster.startAll();
      cluster.awaitLeader();
      ClientHistory history;
      try (MirrorReader reader = new MirrorReader(layout)) {
        history =
            new FaultRun(cluster, Seeds.FIRST)
                .workloads(Workload.uniqueWrites(4, 200), Workload.registers(4))
                .faults(faults)
                .pace(Duration.ofMillis(400), Duration.ofMillis(250))
                .onFault(System.out::println)
                .run(Duration.ofSeconds(Long.getLong("balsa.faults.seconds", 0)));
        assertThat(reader.files()).isPositive();
        assertThat(reader.faults()).isEmpty();
      }

      Map<String, String> present = new HashMap<>();
      cluster.await(
          "the keys are read back",
          () -> {
            present.putAll(TextRequests.readAll(cluster.client(1), Workload.UNIQUE_PREFIX));
            return true;
          });
      assertThat(
              List.of(
                  Checkers.uniqueWrites(history, Workload.UNIQUE_PREFIX, present),
                  Checkers.linearizable(history),
                  Checkers.errors(history)))
          .allMatch(CheckResult::passed);
      Await.until("all nodes have the same files", this::filesAgree);
    }
  }

  /** This test needs a machine that does not stall. */
  @Test
  void leaderChangesOnlyWhenItStopsAndThenQuickly() throws Exception {
    try (LocalCluster cluster = cluster("--pause=1")) {
      cluster.startAll();
      long firstTerm = awaitTerm(cluster);
      Poll.watch(60_000);
      assertThat(awaitTerm(cluster)).as("the term after an idle minute").isEqualTo(firstTerm);

      List<Duration> failovers = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        boolean interrupt = round % 2 == 0;
        Duration failover = failOver(cluster, interrupt);
        if (!interrupt) {
          failovers.add(failover);
        }
        long term = awaitTerm(cluster);
        cluster.startAll();
        assertThat(awaitTerm(cluster)).as("the term after the old leader rejoined").isEqualTo(term);
        Await.until("the old leader has caught up", this::filesAgree);
      }

      Collections.sort(failovers);
      System.out.println("Failovers: " + failovers);
      assertThat(failovers.get(failovers.size() / 2)).isLessThan(Duration.ofSeconds(1));
      assertThat(failovers.getLast()).isLessThan(Duration.ofSeconds(2));
      assertThat(awaitTerm(cluster) - firstTerm).isLessThanOrEqualTo(ROUNDS * 3 / 2);
      List<NodeFiles> files = NodeFiles.read(layout, layout.nodes());
      assertThat(
              List.<Criterion>of(
                  new FileFormatChecks.PythonStyle(files),
                  new FileFormatChecks.Storage(files, Map.of()),
                  new FileFormatChecks.StateIsFold(files),
                  new LeadershipChecks.LossOnce(files)))
          .map(Criterion::evaluate)
          .allMatch(Outcome::passed);

      long leader = cluster.awaitLeader();
      cluster.kill(leader, leader % 3 + 1);
      Poll.watch(30_000);
      cluster.requireAlive();
      assertThat(NodeFiles.read(layout, cluster.aliveIds().getFirst()).leader())
          .as("the leader of a minority")
          .isEqualTo("None");
    }
  }

  private LocalCluster cluster(String... options) throws IOException, BusyException {
    return new LabNodes(layout, Launch.java(NodeMain.class), List.of(options)).cluster();
  }

  /** Stops the leader with Ctrl-C or kill -9, and returns the time until a write succeeds. */
  private static Duration failOver(LocalCluster cluster, boolean interrupt)
      throws IOException, InterruptedException {
    long leader = cluster.awaitLeader();
    ChildProcess process = cluster.detach(leader);
    long start = System.nanoTime();
    if (interrupt) {
      process.interrupt();
    } else {
      process.kill();
    }
    assertThat(process.awaitExit()).isEqualTo(interrupt ? 130 : 137);
    cluster.await(
        "a write succeeds without the former leader",
        () ->
            cluster
                .client(leader % 3 + 1)
                .call(Rpc.PUT, TextRequests.put("stopped", "node " + leader))
                .hasHeader());
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private static long awaitTerm(LocalCluster cluster) throws IOException, InterruptedException {
    long leader = cluster.awaitLeader();
    return NodeView.request(cluster.client(leader), leader, Await.TIMEOUT).term();
  }

  private boolean filesAgree() throws IOException {
    List<NodeFiles> files = NodeFiles.read(layout, layout.nodes());
    // The logs begin after different snapshots, so each must be a suffix of the longest.
    String longest =
        files.stream()
            .map(NodeFiles::log)
            .max(Comparator.comparingInt(String::length))
            .orElseThrow();
    return files.stream().map(each -> each.state() + each.term()).distinct().count() == 1
        && files.stream().allMatch(each -> longest.endsWith(each.log()));
  }
}
