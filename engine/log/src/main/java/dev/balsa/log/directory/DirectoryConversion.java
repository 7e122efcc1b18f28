package dev.balsa.log.directory;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** Replaces a subdirectory of a data directory, written by another program, by a member's files. */
public final class DirectoryConversion {
  /*
   * Renaming the source to OLD commits the conversion. Before that, the source is intact and a
   * crash repeats the conversion. After that, NEW is durable and only has to be moved into place.
   * Deleting OLD comes last, so the member never starts with some of its files.
   */
  private static final String NEW = "import.new";
  private static final String OLD = "import.old";

  private static final System.Logger LOG = AsyncLogger.of(DirectoryConversion.class);

  /** Reads the source. */
  public interface Converter {
    /** Durably creates a data directory at a path that does not exist. */
    void create(Path target) throws IOException;
  }

  private final Path directory;
  private final Runnable afterStep;

  /** Describes the conversion of an existing data directory. */
  public DirectoryConversion(Path directory) {
    this(directory, () -> {});
  }

  /** Like the public constructor, but lets a test interrupt the conversion after any step. */
  DirectoryConversion(Path directory, Runnable afterStep) {
    this.directory = directory;
    this.afterStep = afterStep;
  }

  /**
   * Converts a subdirectory and deletes it. The files of a member that used the directory before
   * are moved to {@code lost-1}, {@code lost-2}, and so on. If this call is interrupted, either the
   * source is intact or {@link #resume} completes the conversion.
   *
   * @throws DataDirectoryException if the directory is in use
   */
  public void convert(String source, Converter converter) throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(directory);
    try (lock) {
      complete();
      deleteTree(directory.resolve(NEW));
      converter.create(directory.resolve(NEW));
      afterStep.run();
      if (FileDisk.at(directory).list().stream().anyMatch(DirectoryArchive::isData)) {
        LOG.log(Level.WARNING, "moved the previous data to " + DirectoryArchive.moveAll(directory));
      }
      Files.deleteIfExists(directory.resolve(DirectoryArchive.MARK));
      FileDisk.at(directory).sync();
      afterStep.run();
      move(directory.resolve(source), OLD);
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
      DirectoryLock lock = DirectoryLock.acquire(directory);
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
    Path staged = directory.resolve(NEW);
    if (Files.exists(staged)) {
      for (String name : FileDisk.at(staged).list()) {
        if (DirectoryArchive.isData(name)) {
          move(staged.resolve(name), name);
        }
      }
    }
    deleteTree(staged);
    deleteTree(directory.resolve(OLD));
  }

  private void move(Path file, String name) throws IOException {
    Files.move(file, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    FileDisk.at(directory).sync();
    afterStep.run();
  }

  private void deleteTree(Path root) throws IOException {
    if (Files.exists(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
          afterStep.run();
        }
      }
      FileDisk.at(directory).sync();
    }
  }
}
