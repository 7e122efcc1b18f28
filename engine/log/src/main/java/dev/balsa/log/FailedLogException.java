package dev.balsa.log;

import java.io.IOException;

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
}
