package dev.balsa.log.directory;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;

/** Replaces a subdirectory of a data directory, written by another program, by a member's files. */
public final class DirectoryConversion {
  /*
   * Renaming the source to OLD commits the conversion. Before that, the source is intact and a
   * crash repeats the conversion. After that, NEW is durable and only has to be moved into place.
   * Deleting OLD comes last, because no member starts while it exists.
   */
  private static final String NEW = "import.new";
  static final String OLD = "import.old";

  private static final System.Logger LOG = AsyncLogger.of(DirectoryConversion.class);

  /** Reads the source. */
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
   * Converts a subdirectory and deletes it. The files of a member that used the directory before
   * are moved to {@code lost-1}, {@code lost-2}, and so on. If this call is interrupted, either the
   * source is intact or {@link #resume} completes the conversion.
   *
   * @throws DataDirectoryException if the directory is in use
   */
  public void convert(String source, Converter converter) throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(directory, OLD);
    try (lock) {
      complete();
      DataDirectory.deleteTree(directory.resolve(NEW));
      converter.create(directory.resolve(NEW));
      if (FileDisk.at(directory).list().stream().anyMatch(DirectoryArchive::isData)) {
        LOG.log(Level.WARNING, "moved the previous data to " + DirectoryArchive.moveAll(directory));
      }
      Files.deleteIfExists(directory.resolve(DirectoryArchive.MARK));
      FileDisk.at(directory).sync();
      FileDisk.at(directory).rename(source, OLD);
      complete();
    }
  }

  /**
   * Completes a conversion that was interrupted after it had removed its source, if there is one.
   *
   * @throws DataDirectoryException if there is one and the directory is in use
   */
  public void resume() throws IOException {
    if (Files.exists(directory.resolve(OLD))) {
      DirectoryLock lock = DirectoryLock.acquire(directory, OLD);
      try (lock) {
        complete();
      }
    }
  }

  private void complete() throws IOException {
    if (!Files.exists(directory.resolve(OLD))) {
      return;
    }
    FileDisk.at(directory).sync();
    if (Files.exists(directory.resolve(NEW))) {
      StagedDirectory.moveFiles(directory.resolve(NEW), directory);
    }
    DataDirectory.deleteTree(directory.resolve(OLD));
  }
}
