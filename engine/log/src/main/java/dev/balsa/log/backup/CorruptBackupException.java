package dev.balsa.log.backup;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a backup is corrupt or incomplete, or if the directory is not a backup. */
public final class CorruptBackupException extends IOException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception for the given backup.
   *
   * @param reason the reason, such as "it is truncated"
   */
  public CorruptBackupException(Path backup, String reason) {
    super("cannot use " + backup + ": " + reason + ". Use another copy or create a new backup");
  }
}
