package dev.balsa.log.backup;

import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A directory whose files are published only when all of them are complete and durable, so that an
 * interrupted backup or restore never appears complete.
 */
final class StagedDirectory implements AutoCloseable {
  /*
   * Files are staged inside the target, because the target may be a mount point, which cannot be
   * renamed. Startup and restore reject a target that contains the staging directory.
   */
  private final Path target;
  private final Path staged;
  private final boolean existed;
  private boolean isPublishing;

  /** Creates the staging directory. The target must be empty or not exist. */
  StagedDirectory(Path target) throws IOException {
    requireEmpty(target);
    this.target = target;
    this.staged = target.resolve(DataDirectory.UNFINISHED);
    this.existed = Files.exists(target);
    DataDirectory.createDirectory(target.toAbsolutePath());
    Files.createDirectory(staged);
  }

  static void requireEmpty(Path target) throws IOException {
    if (!Files.exists(target)) {
      return;
    }
    try (Stream<Path> files = Files.isDirectory(target) ? Files.list(target) : Stream.of(target)) {
      if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
        throw new IllegalArgumentException(
            "directory " + target + " is not empty; specify a new or empty directory");
      }
    }
  }

  Path path() {
    return staged;
  }

  /** Moves the files to the target and syncs it. */
  void publish() throws IOException {
    isPublishing = true;
    for (String name : FileDisk.at(staged).list()) {
      Files.move(staged.resolve(name), target.resolve(name));
    }
    FileDisk.at(target).sync();
    Files.delete(staged);
    FileDisk.at(target).sync();
  }

  /** Deletes the staged files unless publishing has started. */
  @Override
  public void close() throws IOException {
    if (!isPublishing) {
      for (String name : FileDisk.at(staged).list()) {
        Files.delete(staged.resolve(name));
      }
      Files.delete(staged);
      if (!existed) {
        Files.delete(target);
      }
    }
  }
}
