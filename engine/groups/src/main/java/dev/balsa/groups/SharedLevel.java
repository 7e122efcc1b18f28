package dev.balsa.groups;

import dev.balsa.log.RecordedLevel;
import dev.balsa.log.directory.DataDirectory;
import java.io.IOException;

/** Records the level of a group in its directory, which has the highest level of all its groups. */
record SharedLevel(DataDirectory directory) implements RecordedLevel {
  @Override
  public int level() {
    return directory.level();
  }

  @Override
  public void raiseLevel(int level) throws IOException {
    directory.raiseLevel(level);
  }

  @Override
  public boolean isShared() {
    return true;
  }
}
