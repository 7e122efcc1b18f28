package dev.balsa.log.directory;

import dev.balsa.log.disk.StrictFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The file system of a data directory, which need not exist yet.
 *
 * @param totalBytes the size of the file system, including its used space; {@link Long#MAX_VALUE}
 *     if it is unknown
 * @param hasMember whether the directory already contains a member
 */
public record Volume(long totalBytes, boolean hasMember) {
  /**
   * Examines a directory without changing it.
   *
   * @throws DataDirectoryException if the directory cannot be read
   */
  public static Volume of(Path directory) throws DataDirectoryException {
    try {
      // Files.getFileStore fails in a chroot, where the mount table lacks the file system.
      long totalBytes = StrictFiles.nearestExisting(directory).toFile().getTotalSpace();
      return new Volume(
          totalBytes > 0 ? totalBytes : Long.MAX_VALUE, DirectoryLayout.hasData(directory));
    } catch (IOException e) {
      throw new DataDirectoryException(directory, e);
    }
  }
}
