package dev.balsa.groups;

import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;

/** Opens the logs of groups with a journal whose segments are small enough for a golden file. */
public final class SmallJournal {
  private SmallJournal() {}

  public static GroupLogs open(DataDirectory directory, LogSettings settings) {
    return new GroupLogs(directory, settings);
  }
}
