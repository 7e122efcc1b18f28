package dev.balsa.node.driver;

import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.divergence.HashedMachine;
import dev.balsa.node.divergence.StateHashes;
import java.io.IOException;
import java.io.InputStream;

/** The content of a node's snapshot: the node's own data, followed by the state machine's data. */
public final class SnapshotContent {
  private SnapshotContent() {}

  /**
   * Restores a state machine from a node's snapshot, without a running node.
   *
   * @param content the stream returned by {@link dev.balsa.log.snapshots.SnapshotReader#content()}
   * @throws IOException if the stream cannot be read or was not written by a node
   */
  public static void restore(InputStream content, StateMachine machine) throws IOException {
    new HashedMachine(machine, 1, new StateHashes()).restore(content);
  }

  /** Returns the content of the initial snapshot for the nodes of a new cluster. */
  public static FrozenState of(FrozenState state) {
    return HashedMachine.withHash(state, 0, 0);
  }
}
