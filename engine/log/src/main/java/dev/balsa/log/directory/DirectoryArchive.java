package dev.balsa.log.directory;

import dev.balsa.core.ClusterLevel;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.IncomingFiles;
import dev.balsa.log.statefiles.ListedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Moves a member's data aside so that the member restarts with a new ID. */
final class DirectoryArchive {
  /*
   * The MARK file is created first and never removed: a directory that has it is given a
   * replacement identity. The identity is moved before the log, because a log without an identity
   * is always rejected, whereas an identity with a partial log could pass for a complete member.
   * The segments are moved last, so that no replacement starts beside an old snapshot. The
   * operation can therefore be interrupted at any point and repeated.
   */
  static final String MARK = "successor";
  private static final String DIRECTORY = "lost-";

  private static final Pattern RESERVE = Pattern.compile("reserve(\\.new)?");

  private DirectoryArchive() {}

  /**
   * Moves the member's data, and no other file, to a new subdirectory and returns it. Files that
   * only reserve space are deleted, which makes room for the replacement's first segment.
   */
  static Path setAside(Path directory) throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(directory);
    try {
      return moveAll(directory);
    } finally {
      lock.close();
    }
  }

  private static Path moveAll(Path directory) throws IOException {
    FileDisk disk = FileDisk.at(directory.toRealPath());
    for (String name : disk.list()) {
      if (SegmentHeader.idOfSpare(name) > 0 || RESERVE.matcher(name).matches()) {
        disk.delete(name);
      }
    }
    disk.createEmpty(MARK);
    disk.sync();
    Path archive = freeDirectory(directory);
    Files.createDirectory(archive);
    disk.sync();
    List<String> names = new ArrayList<>(disk.list());
    names.removeIf(name -> !isData(name));
    names.sort(
        Comparator.comparing((String name) -> !IdentityFile.isSlot(name))
            .thenComparing(name -> SegmentHeader.idOf(name) > 0));
    for (String name : names) {
      Files.move(directory.resolve(name), archive.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      FileDisk.at(archive).sync();
      disk.sync();
    }
    return archive;
  }

  /**
   * Deletes the subdirectories that {@link #setAside} has created, unless they are known to hold
   * the data of another cluster, and returns them. A cluster that was formed or restored again does
   * not have that data, so it may be the only copy.
   */
  static List<Path> deleteReplaced(Path directory, long formedId) throws IOException {
    return delete(directory, archive -> List.of(0L, formedId).contains(formedId(archive)));
  }

  private static long formedId(Path archive) {
    try {
      StoredMember member = StoredMember.at(archive, ClusterLevel.LATEST);
      return member == null ? 0 : member.identity().formedId();
    } catch (DataDirectoryException damaged) {
      return 0;
    }
  }

  private static List<Path> delete(Path directory, Predicate<Path> isDisposable)
      throws IOException {
    List<Path> archives;
    try (Stream<Path> files = Files.list(directory)) {
      archives =
          files
              .filter(file -> String.valueOf(file.getFileName()).matches(DIRECTORY + "[0-9]+"))
              .filter(isDisposable)
              .toList();
    }
    for (Path archive : archives) {
      DataDirectory.deleteTree(archive);
    }
    return archives;
  }

  static boolean deleteOwnFiles(Path directory) throws IOException {
    boolean found = !delete(directory, archive -> true).isEmpty();
    FileDisk disk = FileDisk.at(directory.toRealPath());
    for (String name : disk.list()) {
      if (isData(name) || name.equals(MARK) || name.equals(DirectoryLock.NAME)) {
        disk.delete(name);
        found = true;
      }
    }
    return found;
  }

  static boolean isData(String name) {
    return IdentityFile.isSlot(name)
        || SegmentHeader.idOf(name) > 0
        || SegmentHeader.idOfSpare(name) > 0
        || SegmentHeader.isNew(name)
        || SnapshotHeader.isSnapshot(name)
        || SnapshotHeader.isNew(name)
        || FileList.isList(name)
        || IncomingFiles.isList(name)
        || ListedFile.isStateFile(name)
        || RESERVE.matcher(name).matches();
  }

  private static Path freeDirectory(Path directory) throws IOException {
    int number = 1;
    while (StrictFiles.exists(directory.resolve(DIRECTORY + number))) {
      number++;
    }
    return directory.resolve(DIRECTORY + number);
  }
}
