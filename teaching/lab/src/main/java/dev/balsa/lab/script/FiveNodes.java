package dev.balsa.lab.script;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.client.Staleness;
import dev.balsa.faults.workload.TextRequests;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.FileFormatChecks;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
  private static final int CUTS_MAX = 10;
  private static final int READS = 1_000;
  private static final long RECONNECT_MILLIS = 20;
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
    report.await(Requirement.LC_19, labCluster::oneLeader);
    NodeView leader = labCluster.leader();
    labCluster.put(leader.node(), VARIABLE, OLD);
    everyStateIs(OLD);
    long away = labCluster.aliveExcept(leader.node()).getFirst();
    labCluster.kill(away);
    labCluster.put(leader.node(), VARIABLE, NEW);
    report.event("Node " + away + " is killed, misses the write of " + NEW + ", and restarts.");
    labCluster.cluster().start(away);
    readAtReturn(away);
    everyStateIs(NEW);
    report.check(new FileFormatChecks.Parse(labCluster.files()));
  }

  private void everyStateIs(String value) throws IOException, InterruptedException {
    report.await(Requirement.LC_33, () -> labCluster.everyStateIs(VARIABLE, value));
  }

  /**
   * Reads from a node as soon as it responds. It may reject a read, but must not return the old
   * value. The timeout restarts after each successful read.
   */
  private void readAtReturn(long node) throws IOException, InterruptedException {
    EtcdClient client = labCluster.cluster().client(node);
    Duration timeout = Duration.ofMillis(Poll.TIMEOUT_MILLIS);
    EtcdClient.SerializableRead oldest = labCluster.awaitResponse(node, () -> readLocally(client));
    long lastResponse = System.nanoTime();
    int fresh = 0;
    int rejected = 0;
    int old = 0;
    while (fresh + old < READS
        && System.nanoTime() - lastResponse < Poll.TIMEOUT_MILLIS * 1_000_000) {
      try {
        if (TextRequests.value(client.call(Rpc.RANGE, TextRequests.get(VARIABLE), timeout))
            .equals(Optional.of(NEW))) {
          fresh++;
        } else {
          old++;
        }
        lastResponse = System.nanoTime();
      } catch (ClientException e) {
        rejected += e.responded() ? 1 : 0;
        // A tight loop would starve the node while it catches up.
        Thread.sleep(RECONNECT_MILLIS);
      }
    }
    String found =
        "reads at the restarted node: %d with the new value, %d with the old one, %d rejected"
            .formatted(fresh, old, rejected);
    report.check(
        new Fact(
            Requirement.LC_34,
            fresh == READS,
            READS + " responses, none with the old value",
            found));
    localRead(oldest);
  }

  private static EtcdClient.SerializableRead readLocally(EtcdClient client) throws IOException {
    try {
      return client.serializableRange(TextRequests.get(VARIABLE), LabCluster.START_REQUEST_TIMEOUT);
    } catch (ClientException notYet) {
      throw new IOException(notYet.plainReason(), notYet);
    }
  }

  private void localRead(EtcdClient.SerializableRead local) {
    Staleness age = local.staleness();
    report.check(
        new Fact(
            Requirement.LC_35,
            age != null,
            "the applied index, the lag and the age",
            age == null
                ? "only the value"
                : "'%s' at applied index %d, lag %d, age %d ms"
                    .formatted(
                        TextRequests.value(local.response()).orElse(null),
                        age.appliedIndex(),
                        age.commitLag(),
                        age.ageMillis())));
  }

  /** An isolated leader with a pending client request. */
  private record IsolatedLeader(
      long node, String value, CompletableFuture<Optional<ClientException>> reply) {}

  /**
   * Isolates the leader with a pending write, and checks that the client receives an error and the
   * entry is overwritten.
   */
  void minority() throws IOException, InterruptedException {
    IsolatedLeader cut = isolateLeader();
    long old = cut.node();
    report.event("Node " + old + ", the leader, is isolated with an uncommitted entry.");
    List<Long> others = labCluster.aliveExcept(old);
    long leader =
        Poll.value("an election in the majority", () -> labCluster.leaderAmong(others)).node();
    labCluster.put(leader, VARIABLE, MAJORITY);
    report.check(
        new Fact(
            Requirement.LC_36,
            !labCluster.files(old).state().contains(cut.value()),
            "nothing applied",
            "node " + old + " did not apply its entry, and the majority elected node " + leader));
    labCluster.cluster().healPartitions();
    report.event("Node " + old + " is reconnected.");
    Optional<ClientException> failure = cut.reply().join();
    report.check(
        new Fact(
            Requirement.LC_36,
            failure.filter(ClientException::responded).isPresent(),
            "an error for the waiting client",
            "the waiting client received " + LabCluster.describe(failure)));
    report.await(Requirement.LC_36, () -> rolledBack(old, leader, cut.value()));
    everyStateIs(MAJORITY);
  }

  /**
   * Retries with the next leader if necessary: on a busy machine, the isolated leader may step down
   * before the write reaches it.
   */
  private IsolatedLeader isolateLeader() throws IOException, InterruptedException {
    for (int attempt = 1; attempt <= CUTS_MAX; attempt++) {
      String value = MINORITY + " " + attempt;
      long old = labCluster.leader().node();
      int printed = labCluster.errors(old).length();
      labCluster.cluster().isolate(old);
      // The node reads the command asynchronously, so an earlier write could reach a follower.
      Poll.until(
          "the partition of node " + old,
          () -> labCluster.errors(old).indexOf(" is partitioned from ", printed) >= 0);
      CompletableFuture<Optional<ClientException>> reply =
          CompletableFuture.supplyAsync(() -> labCluster.tryPut(old, VARIABLE, value));
      Poll.until(
          "node " + old + " to append or reject a write",
          () -> reply.isDone() || labCluster.files(old).log().contains(value));
      if (labCluster.files(old).log().contains(value)) {
        return new IsolatedLeader(old, value, reply);
      }
      report.note("Node " + old + " did not append the write, so the step is repeated.");
      labCluster.cluster().healPartitions();
      report.await(Requirement.LC_19, labCluster::oneLeader);
    }
    throw new IOException("no isolated leader appended a write in " + CUTS_MAX + " attempts");
  }

  private Fact rolledBack(long old, long leader, String value) throws IOException {
    NodeFiles one = labCluster.files(old);
    NodeFiles other = labCluster.files(leader);
    boolean good =
        one.log().equals(other.log())
            && one.state().equals(other.state())
            && !one.log().contains(value);
    return new Fact(
        Requirement.LC_36,
        good,
        other.log() + other.state(),
        good
            ? "the entry is gone from node %d, whose log and state machine match those of node %d"
                .formatted(old, leader)
            : one.log() + one.state());
  }

  /**
   * Deletes a file of a running node, and checks that the node reports it and that the store is not
   * affected.
   */
  void deletedMirror() throws IOException, InterruptedException {
    long node = labCluster.cluster().aliveIds().getLast();
    Path file = labCluster.layout().mirrors(node).state();
    Files.delete(file);
    report.event("The .state_machine file of node " + node + " is deleted while the node runs.");
    String pid = Long.toString(labCluster.cluster().process(node).pid());
    report.await(
        Requirement.LC_17,
        () -> {
          List<String> lines = labCluster.files(node).consoleLines();
          boolean reported =
              lines.stream()
                  .anyMatch(
                      line -> line.contains(file.getFileName().toString()) && line.contains(pid));
          return new Fact(
              Requirement.LC_17, reported, "a line with " + file + " and " + pid, lines.getLast());
        });
    labCluster.put(labCluster.leader().node(), VARIABLE, NEW);
    everyStateIs(NEW);
  }

  /**
   * Flips a bit in a stopped node's log, and checks that the node fails to start and names the
   * corrupt file.
   */
  void corruptStore() throws IOException, InterruptedException {
    long node = labCluster.aliveExcept(labCluster.leader().node()).getFirst();
    labCluster.kill(node);
    Path segment = segment(labCluster.layout().store(node));
    int printed = labCluster.errors(node).length();
    flip(segment);
    report.event("Node " + node + " is killed, and restarted with one bit of its log flipped.");
    int code = labCluster.failToStart(node);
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
