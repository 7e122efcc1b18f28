package dev.balsa.log.backup;

import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.statefiles.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A new member's data directory while its initial state is being built. The state may be larger
 * than memory, so its files are written to the member's volume. Closing it before {@link
 * NewMember#beginWith} has returned deletes everything. Not thread-safe.
 */
public final class ImportDirectory implements AutoCloseable {
  private final StagedDirectory staged;
  private final StateDirectory files;

  /**
   * Locks a data directory, and deletes the files of an interrupted command.
   *
   * @throws IllegalArgumentException if the directory is not empty
   */
  public ImportDirectory(Path directory) throws IOException {
    staged = new StagedDirectory(directory);
    try {
      DataDirectory.createDirectory(scratch().toAbsolutePath());
    } catch (IOException e) {
      staged.close();
      throw e;
    }
    files = new StateDirectory(FileDisk.at(scratch()));
  }

  /** Returns a directory for temporary files. */
  public Path scratch() {
    return staged.path().resolve(StagedDirectory.SCRATCH);
  }

  /** Returns the state files, which are readable until {@link NewMember#beginWith} is called. */
  public StateDirectory files() {
    return files;
  }

  StagedDirectory staged() {
    return staged;
  }

  @Override
  public void close() throws IOException {
    files.close();
    staged.close();
  }
}
