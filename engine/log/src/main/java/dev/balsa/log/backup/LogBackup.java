package dev.balsa.log.backup;

import static dev.balsa.log.directory.StagedDirectory.MANIFEST;

import dev.balsa.log.DamagedLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.disk.FileDisk;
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
import java.util.List;
import java.util.Properties;

/**
 * A backup directory with the latest snapshot and the log of one member. It is independent of the
 * state machine. It contains no identity, so a member cannot start from it directly; use {@link
 * NewMember} to restore it.
 *
 * @param directory the backup directory
 * @param id a random ID of the backup
 * @param time the creation time, according to the clock of the machine that created it
 * @param snapshotIndex the last index in the snapshot, or 0 if there is none; the earliest index
 *     that can be restored
 * @param lastIndex the index of the last entry; the last entries may be uncommitted
 * @param voterAddresses the peer addresses (host:port) of the voters at the time of the backup
 */
public record LogBackup(
    Path directory,
    long id,
    Instant time,
    long snapshotIndex,
    long lastIndex,
    List<String> voterAddresses) {
  /*
   * Snapshot files are immutable, so they are hard-linked. Segment files are recycled, so they are
   * copied. A running member modifies its files concurrently, so the copy is verified as at startup
   * and retried if verification fails. The snapshot is linked last, so that it is at least as
   * recent as the start of the copied log.
   */
  private static final int FORMAT = 1;
  private static final int ATTEMPTS_MAX = 10;

  /** Makes a defensive copy of the list. */
  public LogBackup {
    voterAddresses = List.copyOf(voterAddresses);
  }

  /**
   * Creates and verifies a backup of a data directory. The member may be running. The backup
   * contains every entry that was durable on the member before the call.
   *
   * @param folder the target directory, which must be empty or not exist
   * @throws IllegalArgumentException if the target is not empty or the data directory has no log
   * @throws DamagedLogException if the member's data is corrupt
   * @throws IOException if an I/O error occurs; no partial backup is left behind
   */
  public static LogBackup create(Path directory, Path folder, Instant now) throws IOException {
    DataDirectory.requireFinished(directory);
    FileFormats.check(directory);
    if (FileDisk.at(directory).list().stream().noneMatch(name -> SegmentHeader.idOf(name) > 0)) {
      throw new IllegalArgumentException(
          "no log found in " + directory + "; specify the data directory of a single-group member");
    }
    for (int attempt = 1; ; attempt++) {
      try (StagedDirectory staged = new StagedDirectory(folder)) {
        copySegments(directory, staged.path());
        linkSnapshots(directory, staged.path());
        List<String> voters = DirectorySummary.voterAddresses(directory, staged.path());
        LogBackup backup =
            verified(staged.path(), folder, new SecureRandom().nextLong(), now, voters);
        Files.writeString(staged.path().resolve(MANIFEST), backup.manifest());
        sync(staged.path());
        staged.publish();
        return backup;
      } catch (NoSuchFileException | DamagedLogException changedMeanwhile) {
        if (attempt == ATTEMPTS_MAX) {
          throw changedMeanwhile;
        }
      }
    }
  }

  /**
   * Opens a backup and verifies its entire contents.
   *
   * @throws DamagedBackupException if the directory is not a complete, intact backup
   * @throws UnsupportedFormatException if this release cannot read its format
   */
  public static LogBackup open(Path directory) throws IOException {
    if (!FileDisk.at(directory).list().contains(MANIFEST)
        || Files.exists(directory.resolve(DataDirectory.UNFINISHED))) {
      throw new DamagedBackupException(directory, "not a backup, or the backup is incomplete");
    }
    try (InputStream in = Files.newInputStream(directory.resolve(MANIFEST))) {
      Properties manifest = new Properties();
      manifest.load(in);
      int format = Integer.parseInt(manifest.getProperty("format", ""));
      if (format != FORMAT) {
        throw new UnsupportedFormatException("the backup " + directory, format, FORMAT);
      }
      FileFormats.check(directory);
      long id = Long.parseLong(manifest.getProperty("id", ""));
      long lastIndex = Long.parseLong(manifest.getProperty("lastIndex", ""));
      Instant time = Instant.parse(manifest.getProperty("time", ""));
      List<String> voters = manifest.getProperty("voters", "").lines().toList();
      LogBackup found = verified(directory, directory, id, time, voters);
      // Without the manifest, a truncated log is indistinguishable from a torn write.
      if (found.lastIndex != lastIndex) {
        throw new DamagedBackupException(
            directory, "the last entry is " + found.lastIndex + " instead of " + lastIndex);
      }
      return found;
    } catch (DamagedLogException e) {
      throw new DamagedBackupException(
          directory, e.file() + " is corrupt at byte " + e.offset() + ": " + e.why());
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new DamagedBackupException(directory, MANIFEST + " is corrupt: " + e.getMessage());
    }
  }

  private String manifest() {
    return "format=%s%nvoters=%s%nid=%s%ntime=%s%nlastIndex=%s%n"
        .formatted(FORMAT, String.join("\\n", voterAddresses), id, time, lastIndex);
  }

  private static LogBackup verified(
      Path files, Path directory, long id, Instant time, List<String> voters) throws IOException {
    LogScanner.Verdict verdict = LogScanner.of(files).verify();
    for (LogItem finding : verdict.findings()) {
      if (finding instanceof LogItem.Damage damage) {
        throw new DamagedLogException(
            damage.file(), damage.offset(), damage.index(), damage.reason());
      }
    }
    long snapshotIndex = verdict.snapshot() == null ? 0 : verdict.snapshot().index();
    return new LogBackup(
        directory, id, time, snapshotIndex, Math.max(snapshotIndex, verdict.lastIndex()), voters);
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
      if (SnapshotHeader.isSnapshot(name)) {
        try {
          Files.createLink(to.resolve(name), from.resolve(name));
        } catch (FileSystemException | UnsupportedOperationException otherVolume) {
          Files.copy(from.resolve(name), to.resolve(name));
        }
      }
    }
  }

  private static void sync(Path directory) throws IOException {
    Disk disk = FileDisk.at(directory);
    for (String name : disk.list()) {
      try (Disk.File file = disk.openForWriting(name)) {
        file.sync();
      }
    }
  }
}
