package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.log.statefiles.NewFiles;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Background work that writes files of a {@link FileBackedState}. One thread at a time calls its
 * methods. A job may be abandoned after any step, so it must not change the state machine.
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
  default List<String> replaced() {
    return List.of();
  }

  /** Returns an estimate of the remaining work in bytes. Shorter jobs run first. */
  long remainingBytes();

  /**
   * Returns a query for {@link FileBackedState#part} on another member, or null if the job can make
   * its next step without one. Called after each step of a {@linkplain FileBackedState#rebuild
   * rebuilding job}.
   */
  default @Nullable Bytes query() {
    return null;
  }

  /** Takes a nonempty answer to the current query, and returns false if it is not valid. */
  default boolean accept(Bytes part) {
    return false;
  }
}
