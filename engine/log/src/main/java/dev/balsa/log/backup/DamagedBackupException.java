package dev.balsa.log.backup;

import java.io.IOException;
import java.nio.file.Path;

/** A backup is damaged, incomplete, or no backup at all. */
public final class DamagedBackupException extends IOException {
  private static final long serialVersionUID = 1;

  /**
   * Names the backup and its fault.
   *
   * @param why a clause, such as "it is cut short"
   */
  public DamagedBackupException(Path backup, String why) {
    super("cannot use " + backup + ": " + why + ". Use another copy, or make a new one");
  }
}
