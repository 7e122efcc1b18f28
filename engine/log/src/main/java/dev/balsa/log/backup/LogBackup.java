package dev.balsa.log.backup;

import dev.balsa.log.DamagedLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectoryLook;
import dev.balsa.log.directory.FileFormats;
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
 * A folder with the newest snapshot and the log of one member. It does not depend on the state
 * machine. It has no identity, so no member starts from it; {@link NewMember} restores it.
 *
 * @param folder where it is
 * @param id a random number that tells it from other backups
 * @param time when it was made, by the clock of that machine
 * @param snapshotIndex the last entry in its snapshot, 0 if it has none; the earliest state in it
 * @param lastIndex its last entry. The last entries may not have been committed
 * @param voterAddresses the peer addresses of the cluster's voters at that time, as host:port
 */
public record LogBackup(
    Path folder,
    long id,
    Instant time,
    long snapshotIndex,
    long lastIndex,
    List<String> voterAddresses) {
  /*
   * A snapshot's file never changes, so a hard link is enough. The log writes new segments into the
   * files of old ones, so segments are copied. A running member changes its files meanwhile: the
   * copy is checked as a start checks it, and made again if it fails. The snapshot is taken last,
   * so that it is at least as new as the start of the copied log.
   */
  private static final String MANIFEST = "backup.properties";
  private static final int FORMAT = 1;
  private static final int ATTEMPTS_MAX = 10;

  /** Copies the list. */
  public LogBackup {
    voterAddresses = List.copyOf(voterAddresses);
  }

  /**
   * Makes a backup of a data directory and checks it. The member may run. The backup has every
   * entry that was durable on this member before the call.
   *
   * @param folder must be missing or empty
   * @throws IllegalArgumentException if the folder is not empty, or the directory has no log
   * @throws DamagedLogException if the data of the member are damaged
   * @throws IOException if a disk fails; no backup is left then
   */
  public static LogBackup create(Path directory, Path folder, Instant now) throws IOException {
    FileFormats.check(directory);
    if (segments(directory).isEmpty()) {
      throw new IllegalArgumentException(
          "there is no log in "
              + directory
              + "; name the data directory of a member with one group");
    }
    for (int attempt = 1; ; attempt++) {
      try (StagedFolder staged = new StagedFolder(folder)) {
        copySegments(directory, staged.path());
        linkSnapshots(directory, staged.path());
        List<String> voters = DirectoryLook.voterAddresses(directory, staged.path());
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
   * Opens a backup and checks all its bytes.
   *
   * @throws DamagedBackupException if it is damaged, incomplete, or not a backup
   * @throws UnsupportedFormatException if this release cannot read its format
   */
  public static LogBackup open(Path folder) throws IOException {
    if (!FileDisk.at(folder).list().contains(MANIFEST)
        || Files.exists(folder.resolve(DataDirectory.UNFINISHED))) {
      throw new DamagedBackupException(folder, "it is no backup, or an unfinished one");
    }
    try (InputStream in = Files.newInputStream(folder.resolve(MANIFEST))) {
      Properties manifest = new Properties();
      manifest.load(in);
      int format = Integer.parseInt(manifest.getProperty("format", ""));
      if (format != FORMAT) {
        throw new UnsupportedFormatException("the backup " + folder, format, FORMAT);
      }
      FileFormats.check(folder);
      long id = Long.parseLong(manifest.getProperty("id", ""));
      long lastIndex = Long.parseLong(manifest.getProperty("lastIndex", ""));
      Instant time = Instant.parse(manifest.getProperty("time", ""));
      List<String> voters = manifest.getProperty("voters", "").lines().toList();
      LogBackup found = verified(folder, folder, id, time, voters);
      // A log alone cannot tell a lost end from a torn write.
      if (found.lastIndex != lastIndex) {
        throw new DamagedBackupException(
            folder, "it ends with entry " + found.lastIndex + " instead of " + lastIndex);
      }
      return found;
    } catch (DamagedLogException e) {
      throw new DamagedBackupException(
          folder, e.file() + " is damaged at byte " + e.offset() + ": " + e.why());
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new DamagedBackupException(folder, MANIFEST + " is damaged: " + e.getMessage());
    }
  }

  private String manifest() {
    return "format=%s%nvoters=%s%nid=%s%ntime=%s%nlastIndex=%s%n"
        .formatted(FORMAT, String.join("\\n", voterAddresses), id, time, lastIndex);
  }

  private static LogBackup verified(
      Path files, Path folder, long id, Instant time, List<String> voters) throws IOException {
    LogScanner.Verdict verdict = LogScanner.of(files).verify();
    for (LogItem finding : verdict.findings()) {
      if (finding instanceof LogItem.Damage damage) {
        throw new DamagedLogException(damage.file(), damage.offset(), damage.index(), damage.why());
      }
    }
    long snapshotIndex = verdict.snapshot() == null ? 0 : verdict.snapshot().index();
    return new LogBackup(
        folder, id, time, snapshotIndex, Math.max(snapshotIndex, verdict.lastIndex()), voters);
  }

  private static List<Long> segments(Path directory) throws IOException {
    return LogWalk.ids(FileDisk.at(directory).list());
  }

  private static void copySegments(Path from, Path to) throws IOException {
    List<Long> ids = segments(from);
    long id = ids.getFirst();
    while (id <= ids.getLast()) {
      boolean wasOpen = id == ids.getLast();
      String name = SegmentHeader.fileName(id);
      Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      ids = segments(from);
      // A segment that the member has sealed meanwhile is complete only now.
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

  private static void sync(Path folder) throws IOException {
    Disk disk = FileDisk.at(folder);
    for (String name : disk.list()) {
      try (Disk.File file = disk.openForWriting(name)) {
        file.sync();
      }
    }
  }
}
