package dev.balsa.log.backup;

import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A folder whose files appear at their place only when all are complete and durable. So an
 * interrupted backup or restore leaves nothing that looks whole.
 */
final class StagedFolder implements AutoCloseable {
  /*
   * The files are made in a folder inside the target, because the target may be the root of a
   * volume, which cannot be renamed. Members and restores refuse a target that has that folder.
   */
  private final Path target;
  private final Path staged;
  private final boolean existed;
  private boolean isPublishing;

  /** Begins a folder. The target must be missing or empty. */
  StagedFolder(Path target) throws IOException {
    requireEmpty(target);
    this.target = target;
    this.staged = target.resolve(DataDirectory.UNFINISHED);
    this.existed = Files.exists(target);
    DataDirectory.make(target.toAbsolutePath());
    Files.createDirectory(staged);
  }

  static void requireEmpty(Path target) throws IOException {
    if (!Files.exists(target)) {
      return;
    }
    try (Stream<Path> files = Files.isDirectory(target) ? Files.list(target) : Stream.of(target)) {
      if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
        throw new IllegalArgumentException(
            "there is something in " + target + " already; name a new or empty folder");
      }
    }
  }

  /** Where the files are made. */
  Path path() {
    return staged;
  }

  /** Moves the files to their place, durably. */
  void publish() throws IOException {
    isPublishing = true;
    for (String name : FileDisk.at(staged).list()) {
      Files.move(staged.resolve(name), target.resolve(name));
    }
    FileDisk.at(target).sync();
    Files.delete(staged);
    FileDisk.at(target).sync();
  }

  /** Deletes the files, unless some may have moved already. */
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
