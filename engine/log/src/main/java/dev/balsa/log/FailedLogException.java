package dev.balsa.log;

import java.io.IOException;

/**
 * The log accepts no more writes, because an earlier write or sync failed (rule D5): the result of
 * that write is unknown until a restart reads the disk. The cause is that first failure.
 */
public final class FailedLogException extends IOException {
  private static final long serialVersionUID = 1;

  public FailedLogException(IOException first) {
    super(
        "The log stopped at its first disk error and accepts no more writes ("
            + first
            + "). Check the disk, then restart this member: it reads back what was really written.",
        first);
  }
}
