package dev.balsa.log.directory;

import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Replaces the subdirectories that etcd keeps in a member's directory by Balsa's files. */
public final class DirectoryConversion {
  /*
   * Renaming SNAP to OLD commits the conversion. Before that, etcd's files are intact and a crash
   * repeats the conversion. After that, NEW is durable and only has to be moved into place.
   * Deleting OLD comes last, because no member starts while it exists. Nothing is kept outside the
   * directory, so deleting or replacing it also discards an interrupted conversion.
   */

  /** The subdirectory with etcd's database. */
  public static final String SNAP = "snap";

  /** The subdirectory with etcd's log. */
  public static final String WAL = "wal";

  private static final String NEW = "import.new";
  static final String OLD = "import.old";

  /** Reads etcd's files. */
  public interface Converter {
    /** Durably creates a data directory at a path that does not exist. */
    void create(Path target) throws IOException;
  }

  private final Path directory;

  /** Describes the conversion of an existing data directory. */
  public DirectoryConversion(Path directory) {
    this.directory = directory;
  }

  /**
   * Converts etcd's files and deletes them. If this call is interrupted, either they are intact or
   * {@link #resume} completes the conversion.
   *
   * @throws IllegalArgumentException if the directory also contains Balsa's data
   * @throws DataDirectoryException if the directory is in use
   */
  public void convert(Converter converter) throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(directory, OLD);
    try (lock) {
      if (DirectoryLayout.hasData(directory) || StrictFiles.exists(directory.resolve(OLD))) {
        throw new IllegalArgumentException(
            "directory "
                + directory
                + " contains both a restore and earlier data; move it aside, and restore again");
      }
      DataDirectory.deleteTree(directory.resolve(NEW));
      converter.create(directory.resolve(NEW));
      FileDisk.at(directory).rename(SNAP, OLD);
      complete();
    }
  }

  /**
   * Completes a conversion that was interrupted after it was committed, if there is one.
   *
   * @throws DataDirectoryException if there is one and the directory is in use
   */
  public void resume() throws IOException {
    if (isCommitted()) {
      DirectoryLock lock = DirectoryLock.acquire(directory, OLD);
      try (lock) {
        complete();
      }
    }
  }

  /** If both exist, another restore was copied here, and its WAL must not be deleted. */
  private boolean isCommitted() throws IOException {
    return StrictFiles.exists(directory.resolve(OLD))
        && !StrictFiles.exists(directory.resolve(SNAP));
  }

  private void complete() throws IOException {
    if (!isCommitted()) {
      return;
    }
    FileDisk.at(directory).sync();
    DataDirectory.deleteTree(directory.resolve(WAL));
    if (StrictFiles.exists(directory.resolve(NEW))) {
      StagedDirectory.moveFiles(directory.resolve(NEW), directory);
    }
    DataDirectory.deleteTree(directory.resolve(OLD));
  }
}
