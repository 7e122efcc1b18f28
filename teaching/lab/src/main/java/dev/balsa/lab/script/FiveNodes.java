package dev.balsa.lab.script;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.client.Staleness;
import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.workload.Requests;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.FileFormats;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The five-node scenarios: reads from a node that missed a write, and writes to an isolated leader.
 * Not thread-safe.
 */
final class FiveNodes {
  /** The key that the scenarios write. */
  static final String VARIABLE = "COOLEST_HACKATHON";

  private static final String OLD = "somerandomhackathon";
  private static final String NEW = "HashCode";
  private static final String MINORITY = "written in the minority";
  private static final String MAJORITY = "written in the majority";
  private static final int CUTS_MAX = 3;
  private static final long CUT_MILLIS = 5_000;
  private static final int READS = 1_000;
  private static final long RECONNECT_MILLIS = 20;
  private static final long REQUEST_MILLIS = 5_000;
  private static final int CORRUPT = 5;

  private final LabCluster labCluster;
  private final Report report;

  FiveNodes(LabCluster labCluster, Report report) {
    this.labCluster = labCluster;
    this.report = report;
  }

  /**
   * Writes a value while one node is down, and checks that the node never returns the old value.
   */
  void staleValue() throws IOException, InterruptedException {
    report.check(Requirement.LC_24, labCluster.awaitLeader());
    NodeView leader = labCluster.leader();
    labCluster.put(leader.node(), VARIABLE, OLD);
    everyStateIs(OLD);
    long away = labCluster.aliveExcept(leader.node()).getFirst();
    ChildProcess process = labCluster.cluster().process(away);
    process.kill();
    process.awaitExit(REQUEST_MILLIS);
    labCluster.put(leader.node(), VARIABLE, NEW);
    labCluster.cluster().start(away);
    readAtReturn(away);
    everyStateIs(NEW);
    report.check(new FileFormats.Parse(labCluster.files()));
  }

  private void everyStateIs(String value) throws InterruptedException {
    report.check(
        Requirement.LC_33,
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () -> {
              for (NodeFiles each : labCluster.files()) {
                if (!each.stateFields().equals(Map.of(VARIABLE, value))) {
                  return Fact.equal(Requirement.LC_33, Map.of(VARIABLE, value), each.stateFields());
                }
              }
              return new Fact(Requirement.LC_33, true, value, "all five show '" + value + "'");
            }));
  }

  /**
   * Reads from a node as soon as it responds. It may reject a read, but must not return the old
   * value. The timeout restarts after each response, because the reads are slow on a busy machine.
   */
  private void readAtReturn(long node) throws IOException, InterruptedException {
    EtcdClient client = labCluster.cluster().client(node);
    Duration timeout = Duration.ofMillis(REQUEST_MILLIS);
    long lastResponse = System.nanoTime();
    int fresh = 0;
    int rejected = 0;
    int old = 0;
    EtcdClient.SerializableRead oldest = null;
    while (fresh + rejected + old < READS
        && System.nanoTime() - lastResponse < LabCluster.TIMEOUT_MILLIS * 1_000_000) {
      try {
        if (oldest == null) {
          oldest = client.serializableRange(Requests.get(VARIABLE), timeout);
        }
        if (Requests.value(client.call(Rpc.RANGE, Requests.get(VARIABLE), timeout))
            .equals(Optional.of(NEW))) {
          fresh++;
        } else {
          old++;
        }
        lastResponse = System.nanoTime();
      } catch (ClientException e) {
        if (e.responded()) {
          rejected++;
          lastResponse = System.nanoTime();
        } else {
          // Each attempt opens a connection, and a tight loop would starve the starting node.
          Thread.sleep(RECONNECT_MILLIS);
        }
      }
    }
    String found =
        fresh
            + " reads at the restarted node returned the new value, "
            + old
            + " the old one; "
            + rejected
            + " were rejected";
    report.check(
        new Fact(
            Requirement.LC_34,
            old == 0 && fresh > 0 && fresh + rejected == READS,
            READS + " responses, none with the old value",
            found));
    localRead(oldest);
  }

  private void localRead(EtcdClient.@Nullable SerializableRead local) {
    if (local == null) {
      report.check(
          new Fact(
              Requirement.LC_35, false, "a response to a local read", "none before the timeout"));
      return;
    }
    Staleness age = local.staleness();
    report.check(
        new Fact(
            Requirement.LC_35,
            age != null,
            "the applied index, the lag and the age",
            age == null
                ? "only the value"
                : "'%s' at applied index %d, %d entries behind, age %d ms"
                    .formatted(
                        Requests.value(local.response()).orElse(null),
                        age.appliedIndex(),
                        age.commitLag(),
                        age.ageMillis())));
  }

  /** An isolated leader with a pending client request. */
  private record IsolatedLeader(
      long node, String value, CompletableFuture<Optional<ClientException>> reply, Outcome seen) {}

  /**
   * Isolates the leader with a pending write, and checks that the client receives an error and the
   * entry is overwritten.
   */
  void minority() throws IOException, InterruptedException {
    IsolatedLeader cut = isolateLeader();
    report.check(Requirement.LC_36, cut.seen());
    long old = cut.node();
    List<Long> others = labCluster.aliveExcept(old);
    Poll.millisUntil(
        "an election in the majority",
        LabCluster.TIMEOUT_MILLIS,
        () -> others.contains(leaderAmong(others)));
    long leader = leaderAmong(others);
    labCluster.put(leader, VARIABLE, MAJORITY);
    report.check(
        new Fact(
            Requirement.LC_36,
            !labCluster.files(old).state().contains(cut.value()),
            "nothing applied",
            "node " + old + " did not apply its entry, and the majority elected node " + leader));
    labCluster.cluster().healPartitions();
    Optional<ClientException> failure = cut.reply().join();
    report.check(
        new Fact(
            Requirement.LC_36,
            failure.filter(ClientException::responded).isPresent(),
            "an error for the waiting client",
            "the waiting client received " + LabCluster.describe(failure)));
    report.check(Requirement.LC_36, rolledBack(old, leader, cut.value()));
  }

  /**
   * Retries with the next leader if necessary: on a busy machine, the isolated leader may step down
   * before the write reaches it.
   */
  private IsolatedLeader isolateLeader() throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      IsolatedLeader cut = isolateLeader(MINORITY + (attempt == 1 ? "" : " " + attempt));
      if (cut.seen().passed() || attempt == CUTS_MAX) {
        return cut;
      }
      labCluster.cluster().healPartitions();
      cut.reply().join();
      labCluster.awaitLeader();
    }
  }

  private IsolatedLeader isolateLeader(String value) throws IOException, InterruptedException {
    long old = labCluster.leader().node();
    int printed = labCluster.errors(old).length();
    labCluster.cluster().isolate(old);
    // The node reads the command asynchronously, so an earlier write could still reach a follower.
    Poll.millisUntil(
        "node " + old + " is partitioned",
        LabCluster.TIMEOUT_MILLIS,
        () -> labCluster.errors(old).indexOf(" is partitioned from ", printed) >= 0);
    CompletableFuture<Optional<ClientException>> waiting =
        CompletableFuture.supplyAsync(
            () -> labCluster.tryPut(old, VARIABLE, value, LabCluster.TIMEOUT_MILLIS));
    Outcome seen =
        Poll.until(
            CUT_MILLIS,
            () ->
                new Fact(
                    Requirement.LC_36,
                    labCluster.files(old).log().contains(value),
                    "the uncommitted entry in the log of node " + old,
                    "node " + old + " is isolated with one uncommitted entry"));
    return new IsolatedLeader(old, value, waiting, seen);
  }

  private Outcome rolledBack(long old, long leader, String value) throws InterruptedException {
    return Poll.until(
        LabCluster.TIMEOUT_MILLIS,
        () -> {
          NodeFiles one = labCluster.files(old);
          NodeFiles other = labCluster.files(leader);
          boolean same = one.log().equals(other.log()) && one.state().equals(other.state());
          return new Fact(
              Requirement.LC_36,
              same && !one.log().contains(value),
              other.log() + other.state(),
              "the entry is gone from node "
                  + old
                  + ", whose log and state machine match those of node "
                  + leader);
        });
  }

  private long leaderAmong(List<Long> nodes) throws IOException {
    for (long node : nodes) {
      if (labCluster.view(node).isLeader()) {
        return node;
      }
    }
    return 0;
  }

  /**
   * Deletes a file of a running node, and checks that the node reports it and that the store is not
   * affected.
   */
  void deletedMirror() throws IOException, InterruptedException {
    long node = labCluster.cluster().aliveIds().getLast();
    Path file = labCluster.layout().mirrors(node).state();
    Files.delete(file);
    String pid = Long.toString(labCluster.cluster().process(node).pid());
    report.check(
        Requirement.LC_17,
        Poll.until(
            LabCluster.TIMEOUT_MILLIS,
            () -> {
              List<String> lines = labCluster.files(node).consoleLines();
              boolean reported =
                  lines.stream()
                      .anyMatch(line ->
                          line.contains(file.getFileName().toString()) && line.contains(pid));
              return new Fact(
                  Requirement.LC_17,
                  reported,
                  "a line with " + file + " and " + pid,
                  lines.getLast());
            }));
    labCluster.put(labCluster.leader().node(), VARIABLE, NEW);
    everyStateIs(NEW);
  }

  /**
   * Flips a bit in a stopped node's log, and checks that the node fails to start and names the
   * corrupt file.
   */
  void corruptStore() throws IOException, InterruptedException {
    long node = labCluster.aliveExcept(labCluster.leader().node()).getFirst();
    ChildProcess process = labCluster.cluster().process(node);
    process.kill();
    process.awaitExit(REQUEST_MILLIS);
    Path segment = segment(labCluster.layout().store(node));
    int printed = labCluster.errors(node).length();
    flip(segment);
    int code = labCluster.spawn(node).awaitExit(LabCluster.TIMEOUT_MILLIS);
    String output = labCluster.errors(node).substring(printed).lines().findFirst().orElse("");
    flip(segment);
    report.check(
        new Fact(
            Requirement.LC_18,
            code == CORRUPT && output.contains(segment.getFileName().toString()),
            "exit code " + CORRUPT + " and the name " + segment.getFileName(),
            "exit code " + code + ", '" + output + "'"));
    labCluster.startAndAwait(node);
    everyStateIs(NEW);
  }

  private static Path segment(Path store) throws IOException {
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(store, "*.segment")) {
      return segments.iterator().next();
    }
  }

  /** Flips one bit of the first value that was written. A second call restores it. */
  private static void flip(Path segment) throws IOException {
    byte[] value = OLD.substring(1).getBytes(StandardCharsets.US_ASCII);
    byte[] bytes = Files.readAllBytes(segment);
    for (int at = 1; at + value.length <= bytes.length; at++) {
      if (Arrays.equals(bytes, at, at + value.length, value, 0, value.length)) {
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[at - 1] ^ 1)}), at - 1);
        }
        return;
      }
    }
    throw new IOException("the value '" + OLD + "' is not in " + segment);
  }
}
