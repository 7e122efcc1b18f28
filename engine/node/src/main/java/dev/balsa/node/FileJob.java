package dev.balsa.node;

import dev.balsa.log.files.NewFiles;
import java.io.IOException;
import java.util.List;

/**
 * Background work that writes files of a {@link FileState}. One thread at a time calls its methods.
 * A job may be abandoned after any step, so it must not change the state machine.
 */
public interface FileJob {
  /**
   * Reads and writes about 1 MiB.
   *
   * @return whether more steps are needed
   * @throws IOException if {@code out} throws it, in which case the job is abandoned
   */
  boolean step(NewFiles out) throws IOException;

  /** Returns the listed files that the job's output replaces. Called after the last step. */
  List<String> replaced();

  /** Returns an estimate of the remaining work in bytes. Shorter jobs run first. */
  long remainingBytes();
}
