package dev.balsa.groups;

import dev.balsa.groups.journal.Journal;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.disk.CachedFreeSpace;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The logs of many groups in one data directory. They share a {@link Journal}, so that one sync
 * covers the writes of all groups. Thread-safe.
 */
public final class GroupLogs implements AutoCloseable {
  /** The suffix of a marker file that records that a log was created (rule D4). */
  private static final String CREATED = ".made";

  /** The suffix of a marker file that records that a log has lost writes. */
  private static final String REJECTED = ".rejected";

  private final DataDirectory directory;
  private final LogSettings journalSettings;
  private final CachedFreeSpace volume;
  private final Map<Integer, SegmentedLog> logs = new HashMap<>();
  private final Map<Integer, CorruptLogException> rejections = new HashMap<>();
  private @Nullable Journal journal;
  private boolean closed;

  /** Takes ownership of an open data directory. */
  public GroupLogs(DataDirectory directory) {
    this(directory, LogSettings.DEFAULT);
  }

  GroupLogs(DataDirectory directory, LogSettings journalSettings) {
    this.directory = directory;
    this.journalSettings = journalSettings;
    this.volume = new CachedFreeSpace(directory.disk()::freeBytes);
  }

  /**
   * Opens or creates the log of a group. The first call also opens and replays the journal.
   *
   * @param group 0 to 2,147,483,646
   * @param settings the group and the directory's ID replace the values in these settings
   * @throws DataDirectoryException if this log or the journal once existed and is missing
   * @throws CorruptLogException if this log or the journal is corrupted
   * @throws IOException if the disk fails
   * @throws IllegalArgumentException if the group is out of range
   * @throws IllegalStateException if this log is already open, or this object is closed
   */
  public synchronized SegmentedLog openLog(int group, LogSettings settings) throws IOException {
    if (closed) {
      throw new IllegalStateException("the logs in " + directory.path() + " are closed");
    }
    SegmentedLog previous = logs.get(group);
    if (previous != null && !previous.isClosed()) {
      throw new IllegalStateException("the log of group " + group + " is already open");
    }
    LogSettings owned = settings.withOwner(directory.identity().directoryId()).withGroup(group);
    String marker = marker(group, CREATED);
    Journal shared = journal();
    FileDisk files = openDisk(path(group), marker);
    checkNotRejected(group);
    SegmentedLog log = shared.openLog(group, files, owned);
    try {
      mark(marker);
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
    log.recordLevelIn(new SharedLevel(directory));
    logs.put(group, log);
    return log;
  }

  /** Returns whether every log that was opened has been closed. */
  synchronized boolean areAllClosed() {
    return logs.values().stream().allMatch(SegmentedLog::isClosed);
  }

  private void checkNotRejected(int group) throws CorruptLogException {
    CorruptLogException cause = rejections.get(group);
    if (cause != null) {
      throw cause;
    }
    if (isMarked(marker(group, REJECTED))) {
      throw new CorruptLogException(
          FileFormats.GROUPS + "/" + group,
          0,
          1,
          "a segment was missing at an earlier start, so its writes in the journal were lost");
    }
  }

  private Journal journal() throws IOException {
    Journal opened = journal;
    if (opened == null) {
      String marker = FileFormats.JOURNAL + CREATED;
      FileDisk files = openDisk(directory.path().resolve(FileFormats.JOURNAL), marker);
      LogSettings settings = journalSettings.withOwner(directory.identity().directoryId());
      opened = Journal.open(files, settings, new GroupDisks());
      journal = opened;
      mark(marker);
    }
    return opened;
  }

  private final class GroupDisks implements Journal.Disks {
    @Override
    public @Nullable Disk of(int group) {
      return Files.isDirectory(path(group)) ? FileDisk.at(path(group), volume) : null;
    }

    @Override
    public void markRejected(int group, CorruptLogException reason) throws IOException {
      rejections.put(group, reason);
      mark(marker(group, REJECTED));
    }
  }

  private Path path(int group) {
    return directory.path().resolve(FileFormats.GROUPS).resolve(Integer.toString(group));
  }

  private FileDisk openDisk(Path path, String createdMarker) throws IOException {
    DataDirectory.createDirectory(path);
    FileDisk files = FileDisk.at(path, volume);
    if (isMarked(createdMarker)
        && files.list().stream().noneMatch(name -> SegmentHeader.idOf(name) > 0)) {
      throw new DataDirectoryException(path, new DataDirectoryException.Problem.LogMissing());
    }
    return files;
  }

  private static String marker(int group, String suffix) {
    return "group-" + group + suffix;
  }

  private boolean isMarked(String marker) {
    return Files.exists(directory.path().resolve(marker));
  }

  private void mark(String marker) throws IOException {
    if (!isMarked(marker)) {
      FileDisk disk = FileDisk.at(directory.path());
      disk.createEmpty(marker);
      disk.sync();
    }
  }

  /**
   * Closes the journal and releases the data directory. Close the logs first.
   *
   * @throws IOException if the operating system reports an error
   */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try (directory) {
      if (journal != null) {
        journal.close();
      }
    }
  }
}
