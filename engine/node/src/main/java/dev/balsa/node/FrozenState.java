package dev.balsa.node;

import java.io.IOException;
import java.io.OutputStream;

/**
 * An immutable view of a {@link StateMachine} as of a given entry, unaffected by later commands.
 * Once written to a file, it replaces the log up to that entry (§7).
 */
public interface FrozenState {
  /**
   * Writes the entire state in the format that {@link StateMachine#restore} reads. Equal states
   * must produce identical bytes on every member and in every call. Called on a background thread
   * while the state machine continues to apply commands.
   *
   * @param out the destination, which must not be closed or retained. It may block, so write in
   *     chunks and do not hold locks that the state machine needs to apply commands
   * @throws IOException if {@code out} throws it, in which case the output is discarded
   */
  void writeTo(OutputStream out) throws IOException;
}
