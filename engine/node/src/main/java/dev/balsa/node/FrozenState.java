package dev.balsa.node;

import java.io.IOException;
import java.io.OutputStream;

/**
 * The state of a {@link StateMachine} after a certain entry. Commands that the machine applies
 * later do not change it. Written to a file, it replaces the log up to that entry (§7).
 */
public interface FrozenState {
  /**
   * Writes the whole state, in the form that {@link StateMachine#restore} reads. The same state
   * gives the same bytes on every member and in every call. Another thread than the applier's calls
   * this, while the machine applies further commands.
   *
   * @param out the destination; not to be closed or kept. It may block, so write in pieces and hold
   *     no lock that the machine needs for applying
   * @throws IOException if {@code out} throws one; what was written is then discarded
   */
  void writeTo(OutputStream out) throws IOException;
}
