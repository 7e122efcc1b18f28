package dev.balsa.log.backup;

import static dev.balsa.log.directory.StagedDirectory.MANIFEST;
import static java.util.stream.Collectors.toSet;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.EntryKind;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.disk.FileChecks;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.files.FileList;
import dev.balsa.log.files.ListedFile;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.LogWalk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.snapshots.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A backup directory with the latest snapshot and the log of one member. It is independent of the
 * state machine. It contains no identity, so a member cannot start from it directly; use {@link
 * NewMember} to restore it.
 *
 * @param directory the backup directory
 * @param id a random ID of the backup
 * @param time the creation time, according to the clock of the machine that created it
 * @param level the cluster level at the last entry; a build below it cannot open the backup
 * @param snapshotIndex the last index in the snapshot, or 0 if there is none; the earliest index
 *     that can be restored
 * @param lastIndex the index of the last entry; the last entries may be uncommitted
 * @param stateFileBytes the size of the snapshot's state files
 * @param voterAddresses the peer addresses (host:port) of the voters at the time of the backup
 */
public record LogBackup(
    Path directory,
    long id,
    Instant time,
    int level,
    long snapshotIndex,
    long lastIndex,
    long stateFileBytes,
    List<String> voterAddresses) {
  /*
   * Snapshots, lists and state files are immutable, so they are hard-linked. Segment files are
   * recycled, so they are copied. A running member modifies its files concurrently, so the copy is
   * verified as at startup and retried if verification fails. The snapshot is linked after the
   * segments, so that it is at least as recent as the start of the copied log. A retry keeps the
   * state files, whose names determine their contents, so each attempt has less to copy.
   */
  private static final int FORMAT = 1;
  private static final int ATTEMPTS_MAX = 10;

  /** Makes a defensive copy of the list. */
  public LogBackup {
    voterAddresses = List.copyOf(voterAddresses);
  }

  /**
   * Creates and verifies a backup of a data directory. The member may be running. The backup
   * contains every entry that was durable on the member before the call. Of state files, only the
   * sizes are verified.
   *
   * @param destination the target directory, which must be empty or not exist
   * @param highestLevel the highest cluster level that the build supports
   * @throws UnsupportedFormatException if the build cannot read the data directory
   * @throws IllegalArgumentException if the target is not empty or the data member has no data
   * @throws CorruptLogException if the member's data is corrupt
   * @throws IOException if an I/O error occurs; no partial backup is left behind
   */
  public static LogBackup create(Path directory, Path destination, Instant now, int highestLevel)
      throws IOException {
    DataDirectory.requireFinished(directory);
    FileFormats.check(directory, highestLevel);
    if (FileDisk.at(directory).list().stream().noneMatch(name -> SegmentHeader.idOf(name) > 0)) {
      throw new IllegalArgumentException(
          "no log found in " + directory + "; specify the data directory of a member");
    }
    try (StagedDirectory staged = new StagedDirectory(destination)) {
      LogScanner.Verdict copied = copy(directory, staged.path());
      if (copied.lastIndex() == 0) {
        throw new IllegalArgumentException(
            "the member in " + directory + " has no data yet; back up another member");
      }
      List<String> voters = DirectorySummary.voterAddresses(directory, staged.path(), highestLevel);
      int level = level(LogScanner.of(staged.path()), copied);
      // The level may have been raised during the copy.
      UnsupportedFormatException.checkLevel("the log in " + directory, level, highestLevel);
      LogBackup backup = of(copied, destination, new SecureRandom().nextLong(), now, level, voters);
      Files.writeString(staged.path().resolve(MANIFEST), backup.manifest());
      sync(staged.path(), FileDisk.at(staged.path()).list());
      staged.publish();
      return backup;
    }
  }

  private static LogScanner.Verdict copy(Path from, Path to) throws IOException {
    LogScanner copy = LogScanner.of(to);
    for (int attempt = 1; ; attempt++) {
      try {
        delete(to, name -> !ListedFile.isStateFile(name));
        copySegments(from, to);
        linkSnapshots(from, to);
        LogScanner.Verdict verdict = verifyLog(copy);
        linkStateFiles(from, to, verdict.files());
        requireIntact(copy.verifyFiles(verdict.files(), /* readsContents= */ false));
        return verdict;
      } catch (NoSuchFileException deleted) {
        if (attempt == ATTEMPTS_MAX) {
          throw new IOException(
              "the member replaces its files faster than they can be copied; back up to the"
                  + " member's volume, and copy that backup",
              deleted);
        }
      } catch (CorruptLogException changedMeanwhile) {
        if (attempt == ATTEMPTS_MAX) {
          throw changedMeanwhile;
        }
      }
    }
  }

  /**
   * Opens a backup and verifies its entire contents.
   *
   * @param highestLevel the highest cluster level that the build supports
   * @throws CorruptBackupException if the directory is not a complete, intact backup
   * @throws UnsupportedFormatException if the build cannot read its level or format
   */
  public static LogBackup open(Path directory, int highestLevel) throws IOException {
    if (!FileDisk.at(directory).list().contains(MANIFEST)
        || FileChecks.exists(directory.resolve(DataDirectory.UNFINISHED))) {
      throw new CorruptBackupException(directory, "not a backup, or the backup is incomplete");
    }
    try (InputStream in = Files.newInputStream(directory.resolve(MANIFEST))) {
      Properties manifest = new Properties();
      manifest.load(in);
      int level = Integer.parseInt(manifest.getProperty("level", ""));
      UnsupportedFormatException.checkLevel("the backup " + directory, level, highestLevel);
      int format = Integer.parseInt(manifest.getProperty("format", ""));
      if (format != FORMAT) {
        throw new UnsupportedFormatException("the backup " + directory, format, FORMAT);
      }
      FileFormats.check(directory, highestLevel);
      long id = Long.parseLong(manifest.getProperty("id", ""));
      long lastIndex = Long.parseLong(manifest.getProperty("lastIndex", ""));
      Instant time = Instant.parse(manifest.getProperty("time", ""));
      List<String> voters = manifest.getProperty("voters", "").lines().toList();
      LogScanner scanner = LogScanner.of(directory);
      LogScanner.Verdict verdict = verifyLog(scanner);
      requireIntact(scanner.verifyFiles(verdict.files(), /* readsContents= */ true));
      LogBackup found = of(verdict, directory, id, time, level(scanner, verdict), voters);
      // Without the manifest, a truncated log is indistinguishable from a torn write.
      if (found.lastIndex != lastIndex) {
        throw new CorruptBackupException(
            directory, "the last entry is " + found.lastIndex + " instead of " + lastIndex);
      }
      if (found.level != level) {
        throw new CorruptBackupException(
            directory, "the cluster level is " + found.level + " instead of " + level);
      }
      return found;
    } catch (CorruptLogException e) {
      throw new CorruptBackupException(
          directory, e.file() + " is corrupt at byte " + e.offset() + ": " + e.why());
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new CorruptBackupException(directory, MANIFEST + " is corrupt: " + e.getMessage());
    }
  }

  private String manifest() {
    return "level=%s%nformat=%s%nvoters=%s%nid=%s%ntime=%s%nlastIndex=%s%n"
        .formatted(level, FORMAT, String.join("\\n", voterAddresses), id, time, lastIndex);
  }

  /** Includes uncommitted entries, because a restore commits them. */
  private static int level(LogScanner log, LogScanner.Verdict verdict) throws IOException {
    SnapshotMeta snapshot = verdict.snapshot();
    int[] level = {snapshot == null ? ClusterLevel.FIRST : snapshot.configuration().level()};
    FinalEntries.forEach(
        log,
        snapshot == null ? LogId.ORIGIN : snapshot.logStart(),
        Long.MAX_VALUE,
        entry -> {
          if (entry.kind() == EntryKind.CONFIGURATION) {
            level[0] = Math.max(level[0], entry.configuration().level());
          }
        });
    return level[0];
  }

  private static LogScanner.Verdict verifyLog(LogScanner scanner) throws IOException {
    LogScanner.Verdict verdict = scanner.verify();
    requireIntact(verdict.findings());
    return verdict;
  }

  private static void requireIntact(List<? extends LogItem> findings) throws CorruptLogException {
    for (LogItem finding : findings) {
      if (finding instanceof LogItem.Corruption corruption) {
        throw corruption.toException();
      }
    }
  }

  private static LogBackup of(
      LogScanner.Verdict verdict,
      Path directory,
      long id,
      Instant time,
      int level,
      List<String> voters) {
    long snapshotIndex = verdict.snapshot() == null ? 0 : verdict.snapshot().index();
    long lastIndex = Math.max(snapshotIndex, verdict.lastIndex());
    return new LogBackup(
        directory, id, time, level, snapshotIndex, lastIndex, verdict.files().sizeBytes(), voters);
  }

  private static List<Long> segments(Path directory) throws IOException {
    Disk disk = FileDisk.at(directory);
    return LogWalk.ids(disk, disk.list());
  }

  private static void copySegments(Path from, Path to) throws IOException {
    List<Long> ids = segments(from);
    long id = ids.getFirst();
    while (id <= ids.getLast()) {
      boolean wasOpen = id == ids.getLast();
      String name = SegmentHeader.fileName(id);
      Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      if (wasOpen) {
        ids = segments(from);
      }
      // If the member finished the segment during the copy, copy it again.
      if (!wasOpen || id == ids.getLast()) {
        id++;
      }
    }
  }

  private static void linkSnapshots(Path from, Path to) throws IOException {
    for (String name : FileDisk.at(from).list()) {
      if (SnapshotHeader.isSnapshot(name) || (FileList.isList(name) && !name.endsWith(".new"))) {
        link(from, to, name);
      }
    }
  }

  /**
   * Makes the state files of the target those of the list, except for any that the member has lost.
   *
   * @throws NoSuchFileException if the member has replaced one; all others have been linked
   */
  private static void linkStateFiles(Path from, Path to, FileList list) throws IOException {
    Set<String> listed = list.files().stream().map(ListedFile::fileName).collect(toSet());
    delete(to, name -> ListedFile.isStateFile(name) && !listed.contains(name));
    Set<ListedFile> missing = new HashSet<>();
    // Small files tend to be replaced soonest.
    for (ListedFile file :
        list.files().stream().sorted(Comparator.comparingLong(ListedFile::sizeBytes)).toList()) {
      try {
        if (!FileChecks.exists(to.resolve(file.fileName()))) {
          link(from, to, file.fileName());
        }
      } catch (NoSuchFileException deleted) {
        missing.add(file);
      }
    }
    if (!missing.isEmpty() && Collections.disjoint(missing, LogScanner.of(from).files().files())) {
      throw new NoSuchFileException(missing.iterator().next().fileName());
    }
  }

  /** Creates a hard link to an immutable file, or a copy if that is not possible. */
  static void link(Path from, Path to, String name) throws IOException {
    try {
      Files.createLink(to.resolve(name), from.resolve(name));
    } catch (FileSystemException | UnsupportedOperationException otherVolume) {
      Files.copy(from.resolve(name), to.resolve(name));
    }
  }

  private static void delete(Path directory, Predicate<String> isObsolete) throws IOException {
    Disk disk = FileDisk.at(directory);
    for (String name : disk.list()) {
      if (isObsolete.test(name)) {
        disk.delete(name);
      }
    }
  }

  /** Syncs the contents of files, which may be links to a read-only backup. */
  static void sync(Path directory, List<String> names) throws IOException {
    Disk disk = FileDisk.at(directory);
    for (String name : names) {
      try (Disk.File file = disk.open(name)) {
        file.sync();
      }
    }
  }
}
