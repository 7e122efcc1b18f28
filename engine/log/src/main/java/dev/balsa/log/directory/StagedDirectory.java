package dev.balsa.log.directory;

import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A directory whose files are published only when all of them are complete and durable, so that an
 * interrupted backup or restore never appears complete and can be repeated. Not thread-safe.
 */
public final class StagedDirectory implements AutoCloseable {
  /*
   * Files are staged inside the target, because the target may be a mount point, which cannot be
   * renamed. Startup and restore reject a target that contains the staging directory, so it is
   * durable before the first file appears in the target, and is deleted last. The lock tells the
   * files of an interrupted command from those of a running one.
   */

  /** The file that describes a backup. */
  public static final String MANIFEST = "backup.properties";

  /** The subdirectory of {@link #path} for files that are not published. */
  public static final String SCRATCH = "scratch";

  private final Path target;
  private final Path staged;
  private final Path preexisting;
  private final DirectoryLock lock;

  /**
   * Creates the staging directory, and deletes the files of an interrupted command.
   *
   * @throws IllegalArgumentException see {@link #requireEmpty}
   * @throws DataDirectoryException if another command is writing to the target
   */
  public StagedDirectory(Path target) throws IOException {
    requireEmpty(target);
    this.target = target;
    this.staged = target.resolve(DataDirectory.UNFINISHED);
    this.preexisting = StrictFiles.nearestExisting(target);
    DataDirectory.createDirectory(target.toAbsolutePath());
    this.lock = DirectoryLock.acquire(target, DataDirectory.UNFINISHED);
    try {
      // The previous holder of the lock may have published its files.
      requireEmpty(target);
      discard();
      DataDirectory.createDirectory(staged.toAbsolutePath());
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Checks that a target is missing or empty, or contains only the files of an interrupted command.
   *
   * @throws IllegalArgumentException otherwise
   */
  public static void requireEmpty(Path target) throws IOException {
    if (!isEmpty(target)) {
      throw new IllegalArgumentException(
          "directory " + target + " is not empty; specify a new or empty directory");
    }
  }

  /** Returns whether {@link #requireEmpty} accepts a target. */
  public static boolean isEmpty(Path target) throws IOException {
    return !StrictFiles.exists(target) || (StrictFiles.isDirectory(target) && isDisposable(target));
  }

  private static boolean isDisposable(Path target) throws IOException {
    List<String> names = new ArrayList<>(FileDisk.at(target).list());
    if (names.remove(DataDirectory.UNFINISHED)) {
      FileDisk.at(target.resolve(DataDirectory.UNFINISHED)).list().stream()
          .filter(name -> !name.equals(SCRATCH))
          .forEach(names::add);
      names.removeIf(StagedDirectory::isPublished);
    }
    return List.of(DirectoryLock.NAME, "lost+found").containsAll(names);
  }

  private static boolean isPublished(String name) {
    return DirectoryArchive.isData(name) || name.equals(MANIFEST);
  }

  /** Returns the directory in which to create the files. */
  public Path path() {
    return staged;
  }

  /** Durably moves the files to the target. Their contents must be durable. */
  public void publish() throws IOException {
    moveFiles(staged, target);
  }

  /** Durably moves the files of a member or a backup, and deletes the directory that held them. */
  static void moveFiles(Path from, Path to) throws IOException {
    for (String name : FileDisk.at(from).list()) {
      if (isPublished(name)) {
        Files.move(from.resolve(name), to.resolve(name));
      }
    }
    FileDisk.at(to).sync();
    DataDirectory.deleteTree(from);
  }

  private void discard() throws IOException {
    if (StrictFiles.exists(staged)) {
      FileDisk disk = FileDisk.at(target);
      for (String name : disk.list()) {
        if (isPublished(name)) {
          disk.delete(name);
        }
      }
      disk.sync();
      DataDirectory.deleteTree(staged);
    }
  }

  /** Deletes the files unless all of them were published. */
  @Override
  public void close() throws IOException {
    try (lock) {
      discard();
      Files.delete(target.resolve(DirectoryLock.NAME));
    }
    Path created = target.toAbsolutePath();
    while (!created.equals(preexisting) && FileDisk.at(created).list().isEmpty()) {
      Files.delete(created);
      created = Objects.requireNonNull(created.getParent());
    }
  }
}
