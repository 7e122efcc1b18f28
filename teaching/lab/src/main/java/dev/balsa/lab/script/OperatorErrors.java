package dev.balsa.lab.script;

import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.FileTrees;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.process.LabNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Common mistakes of operators who start a dead node again: they name other members, or put back an
 * old copy of its data directory. Used by one thread.
 */
final class OperatorErrors {
  /*
   * One node at a time has an old directory, while all others run: they hold everything that was
   * acknowledged. A cluster of fewer than three nodes has no majority without that node.
   */
  static final int SIZE_LEAST = 3;

  /** Exit codes of docs/exit-codes.md. */
  private static final int RETIRED = 11;

  private static final int OTHER_MEMBERS = 14;

  private static final long END_MILLIS = 60_000;

  private final LabCluster labCluster;
  private final boolean membersChange;
  private final Map<Long, Path> copies = new TreeMap<>();
  private int wrongMembers;
  private int oldDirectories;

  /**
   * For the nodes of a test cluster.
   *
   * @param membersChange whether some nodes may have no vote at times. Then the one with an old
   *     directory may be one of two voters, without which the cluster cannot let it in again, so no
   *     old directory is put back
   */
  OperatorErrors(LabCluster labCluster, boolean membersChange) {
    this.labCluster = labCluster;
    this.membersChange = membersChange;
  }

  /**
   * Makes the next mistake with a node that is dead while all others run. Afterwards the node is
   * dead, or runs and votes again.
   *
   * @throws IOException if the node serves although it must not, or does not come back
   */
  void next(long node) throws IOException, InterruptedException {
    Path copy = copies.remove(node);
    if (copy != null && labCluster.layout().size() >= SIZE_LEAST && !membersChange) {
      restore(node, copy);
    } else {
      nameOtherMembers(node);
      copies.put(node, copy(node));
    }
  }

  /** How often a node was started with another list of members. */
  int wrongMembers() {
    return wrongMembers;
  }

  /** How often an old directory was put back. */
  int oldDirectories() {
    return oldDirectories;
  }

  private void nameOtherMembers(long node) throws IOException, InterruptedException {
    int size = labCluster.layout().size();
    int other = size == Layout.SIZE_MAX ? size - 1 : size + 1;
    if (node > other) {
      return;
    }
    ChildProcess process =
        labCluster
            .cluster()
            .spawn(
                labCluster.cluster().member(node),
                java.util.stream.LongStream.rangeClosed(1, other)
                    .mapToObj(id -> LabNodes.member(labCluster.layout(), id))
                    .toList());
    int exitCode = process.awaitExit(END_MILLIS);
    if (exitCode != OTHER_MEMBERS) {
      throw new IOException(
          "node "
              + node
              + " was configured with "
              + other
              + " members instead of "
              + size
              + " and exited with code "
              + exitCode
              + ": "
              + labCluster.errors(node));
    }
    wrongMembers++;
  }

  private Path copy(long node) throws IOException {
    Path copy = labCluster.layout().hidden("old-node" + node);
    FileTrees.delete(copy);
    copy(labCluster.layout().store(node), copy);
    return copy;
  }

  /** The others refuse the old directory; then the node rejoins with a new one. */
  private void restore(long node, Path copy) throws IOException, InterruptedException {
    long former = labCluster.client(labCluster.leader().node()).voter(node);
    Path store = labCluster.layout().store(node);
    FileTrees.delete(store);
    copy(copy, store);
    FileTrees.delete(copy);
    int exitCode = labCluster.cluster().start(node).awaitExit(END_MILLIS);
    if (exitCode != RETIRED) {
      throw new IOException(
          "node "
              + node
              + " was started on an old copy of its directory and exited with code "
              + exitCode
              + ": "
              + labCluster.errors(node));
    }
    labCluster.startAndAwait(node, List.of("--rejoining"));
    Poll.millisUntil(
        "the return of node " + node,
        END_MILLIS,
        () -> {
          long voter = labCluster.client(labCluster.leaderNow().node()).voter(node);
          return voter != 0 && voter != former;
        });
    oldDirectories++;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }
}
