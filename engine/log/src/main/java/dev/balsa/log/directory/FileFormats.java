package dev.balsa.log.directory;

import dev.balsa.core.ClusterLevel;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.files.FileList;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.snapshots.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Checks the format versions of the files in a data directory or a backup. */
public final class FileFormats {
  /*
   * Every version of every file starts with 8 magic bytes and has its version at offset 12. No
   * checksum is verified, because another version may compute its checksum differently. As a
   * result, a corrupted version field is reported as an unsupported format. This errs on the safe
   * side: the member stops and keeps its files.
   */
  private static final int VERSION_OFFSET = 12;
  private static final int PREFIX_BYTES = VERSION_OFFSET + Integer.BYTES;

  /** The subdirectory in which a multi-group member keeps one directory per group. */
  public static final String GROUPS = "groups";

  /** The subdirectory in which a multi-group member keeps its journal. */
  public static final String JOURNAL = "journal";

  private FileFormats() {}

  /**
   * Checks the identity files, segments, snapshots, and lists, including those of the journal and
   * of all groups. Changes no file and takes no lock. Does nothing if the directory does not exist.
   *
   * @throws UnsupportedFormatException if this release cannot read one of the files
   */
  public static void check(Path directory) throws IOException {
    checkFiles(directory);
    checkFiles(directory.resolve(JOURNAL));
    Path groups = directory.resolve(GROUPS);
    if (Files.isDirectory(groups)) {
      try (Stream<Path> directories = Files.list(groups)) {
        for (Path folder : directories.toList()) {
          checkFiles(folder);
        }
      }
    }
  }

  private static void checkFiles(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    for (String name : FileDisk.at(directory).list()) {
      Path file = directory.resolve(name);
      if (IdentityFile.isSlot(name)) {
        checkFile(file, IdentitySlot.MAGIC, IdentitySlot.VERSION);
      } else if (SegmentHeader.idOf(name) > 0) {
        checkFile(file, SegmentHeader.MAGIC, SegmentHeader.VERSION);
      } else if (SnapshotHeader.isSnapshot(name)) {
        checkFile(file, SnapshotHeader.MAGIC, SnapshotHeader.VERSION);
      } else if (FileList.isList(name)) {
        checkFile(file, FileList.MAGIC, FileList.VERSION);
      }
    }
  }

  private static void checkFile(Path file, long magic, int supported) throws IOException {
    ByteBuffer prefix;
    try (InputStream in = Files.newInputStream(file)) {
      prefix = ByteBuffer.wrap(in.readNBytes(SnapshotHeader.CONFIGURATION + 1));
    } catch (NoSuchFileException deletedByRunningMember) {
      return;
    }
    if (prefix.limit() >= PREFIX_BYTES && prefix.getLong(0) == magic) {
      long version = Integer.toUnsignedLong(prefix.getInt(VERSION_OFFSET));
      // No release writes version 0, so let the checksum report it as corruption.
      if (version != 0 && version != supported) {
        throw new UnsupportedFormatException("the file " + file, version, supported);
      }
      if (magic == SnapshotHeader.MAGIC && prefix.limit() > SnapshotHeader.CONFIGURATION) {
        int inner = Byte.toUnsignedInt(prefix.get(SnapshotHeader.CONFIGURATION));
        if (inner > ClusterLevel.TEST) {
          throw new UnsupportedFormatException("the configuration in " + file + " has the unknown format " + inner);
        }
      }
    }
  }
}
