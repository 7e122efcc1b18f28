package dev.balsa.node;

import dev.balsa.node.divergence.HashedMachine;
import dev.balsa.node.divergence.StateHashes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** The content of a node's snapshot: the node's own data, then the state machine's. */
public final class SnapshotContent {
  private SnapshotContent() {}

  /**
   * Restores a state machine outside a node, from a snapshot that a node took.
   *
   * @param content as {@link dev.balsa.log.snapshots.SnapshotReader#content()} gives it
   * @throws IOException if the stream cannot be read or was not written by a node
   */
  public static void restore(InputStream content, StateMachine machine) throws IOException {
    new HashedMachine(machine, 1, new StateHashes()).restore(content);
  }

  /**
   * The content of a snapshot with which the nodes of a new cluster begin.
   *
   * @throws NullPointerException if the machine takes no snapshots
   */
  public static FrozenState of(StateMachine machine) {
    return Objects.requireNonNull(new HashedMachine(machine, 1, new StateHashes()).freeze());
  }
}
