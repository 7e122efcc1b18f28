package dev.balsa.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the log rejects a write because an earlier write or sync failed (rule D5). The outcome
 * of the failed write is unknown until the log is reopened. The cause is the original failure.
 */
public final class FailedLogException extends IOException {
  private static final long serialVersionUID = 1;

  public FailedLogException(IOException first) {
    super(
        "The log is rejecting writes after a disk error ("
            + first
            + "). Check the disk, then restart this member to recover the data that was "
            + "written.",
        first);
  }

  /** Throws this exception if a write or sync has failed, that is, if the failure is not null. */
  public static void check(@Nullable IOException failure) throws FailedLogException {
    if (failure != null) {
      throw new FailedLogException(failure);
    }
  }
}
