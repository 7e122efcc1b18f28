package dev.balsa.node.driver;

import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.divergence.HashedMachine;
import dev.balsa.node.divergence.StateHashes;
import java.io.IOException;
import java.io.InputStream;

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

  /** The content of a snapshot with which the nodes of a new cluster begin. */
  public static FrozenState of(FrozenState state) {
    return HashedMachine.withHash(state, 0, 0);
  }
}
