package dev.balsa.log.directory;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The file system of a data directory, which need not exist yet.
 *
 * @param totalBytes the size of the file system, including its used space; {@link Long#MAX_VALUE}
 *     if it is unknown
 * @param hasMember whether the directory already contains a member
 */
public record Volume(long totalBytes, boolean hasMember) {
  /** Examines a directory without changing it. */
  public static Volume of(Path directory) {
    File existing = directory.toAbsolutePath().toFile();
    String[] names = existing.list();
    while (!existing.exists() && existing.getParentFile() != null) {
      existing = existing.getParentFile();
    }
    long totalBytes = existing.getTotalSpace();
    return new Volume(
        totalBytes > 0 ? totalBytes : Long.MAX_VALUE,
        names != null && Arrays.stream(names).anyMatch(IdentityFile::isSlot));
  }
}
