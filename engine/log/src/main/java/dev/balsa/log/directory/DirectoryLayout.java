package dev.balsa.log.directory;

import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.log.segments.SegmentHeader;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Locates a member's files in the directory that a user names. A server keeps them in a
 * subdirectory, as etcd does, and an embedded member in the directory itself. Thread-safe.
 */
public final class DirectoryLayout {
  /** The subdirectory with a server's files. */
  public static final String MEMBER = "member";

  private DirectoryLayout() {}

  /** Returns the directory with the files of an existing server, embedded member or backup. */
  public static Path find(Path directory) throws IOException {
    Path member = directory.resolve(MEMBER);
    return StrictFiles.isDirectory(directory) && !hasData(directory) && StrictFiles.exists(member)
        ? member
        : directory;
  }

  /**
   * Checks that a member would not overlook data that is in the other layout, and start empty.
   *
   * @param directory the directory that the member uses
   * @param other the directory that it would use in the other layout
   * @throws DataDirectoryException if only the other directory contains data
   */
  public static void requireNotMisplaced(Path directory, Path other) throws IOException {
    if (!hasData(directory) && hasData(other)) {
      throw new DataDirectoryException(directory, new Problem.Misplaced(other));
    }
  }

  /** Returns whether a directory exists and contains an identity or a log. */
  static boolean hasData(Path directory) throws IOException {
    return StrictFiles.isDirectory(directory)
        && FileDisk.at(directory).list().stream()
            .anyMatch(name -> IdentityFile.isSlot(name) || SegmentHeader.idOf(name) > 0);
  }
}
