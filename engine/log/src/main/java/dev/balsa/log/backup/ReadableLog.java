package dev.balsa.log.backup;

import dev.balsa.core.Entry;
import dev.balsa.core.LogId;
import dev.balsa.log.Disk;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.snapshots.ReadableSnapshot;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.ListedFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The latest snapshot and the entries of a backup or a stopped member. Any file may be corrupt or
 * missing. Modifies nothing. Not thread-safe.
 */
public final class ReadableLog {
  /** Reads a snapshot. */
  public interface SnapshotVisitor {
    /** Reads the snapshot, which is valid until this method returns. */
    void read(ReadableSnapshot snapshot) throws IOException;
  }

  private final Disk disk;
  private final LogScanner scanner;
  private final LogId start;

  /** Finds the latest snapshot. */
  public ReadableLog(Disk disk) throws IOException {
    this.disk = disk;
    this.scanner = LogScanner.of(disk);
    List<String> names = disk.list();
    // A list also precedes its snapshot (rule F2), so it counts only if there is no other trace.
    boolean hasSnapshot = names.stream().anyMatch(SnapshotHeader::isSnapshot);
    Optional<LogId> named =
        names.stream()
            .filter(hasSnapshot ? SnapshotHeader::isSnapshot : FileList::isList)
            .max(Comparator.naturalOrder())
            .map(SnapshotHeader::lastEntry);
    // State files prove that there was a snapshot, which covered at least the start of the log.
    boolean isLost = named.isEmpty() && names.stream().anyMatch(ListedFile::isStateFile);
    this.start = isLost ? scanner.verify().start() : named.orElse(LogId.ORIGIN);
  }

  /** Returns the last entry of the snapshot, or the origin if there is no trace of one. */
  public LogId start() {
    return start;
  }

  /** Returns the snapshot's list of state files, or null if it has none or that is corrupt. */
  public @Nullable FileList listedFiles() throws IOException {
    return FileList.readIfIntact(disk, start);
  }

  /** Returns all state files, including incomplete and obsolete ones, without their checksums. */
  public FileList allFiles() throws IOException {
    List<ListedFile> files = new ArrayList<>();
    for (String name : disk.list()) {
      if (ListedFile.isStateFile(name)) {
        try (Disk.File file = disk.open(name)) {
          files.add(new ListedFile(name.substring(0, name.indexOf('.')), file.sizeBytes(), 0));
        }
      }
    }
    return new FileList(files);
  }

  /** Passes the snapshot to a visitor, and returns whether its file exists. */
  public boolean readSnapshot(SnapshotVisitor visitor) throws IOException {
    Disk.File file;
    try {
      file = disk.open(SnapshotHeader.fileName(start.index(), start.term()));
    } catch (NoSuchFileException missing) {
      return false;
    }
    try (file) {
      visitor.read(new ReadableSnapshot(file, start));
      return true;
    }
  }

  /**
   * Returns whether all entries that the snapshot includes can be read from the log. A log that
   * conflicts with a received snapshot may be long enough, but has other entries (§7).
   */
  public boolean coversSnapshot() throws IOException {
    boolean[] found = {start.index() == 0};
    readEntries(
        LogId.ORIGIN,
        entry -> found[0] |= entry.index() == start.index() && entry.term() == start.term());
    return found[0];
  }

  /**
   * Visits the entries in order, up to the first one that is lost. The last ones may be
   * uncommitted.
   *
   * @param after {@link #start}, or the origin to do without the snapshot
   * @return whether the log may have had entries that cannot be read
   */
  public boolean readEntries(LogId after, Consumer<Entry> visitor) throws IOException {
    return FinalEntries.forEach(scanner, after, Long.MAX_VALUE, visitor::accept);
  }

  /**
   * Visits all readable entries after an index, including overwritten ones and those after gaps.
   */
  public void readEntriesAfter(long index, Consumer<Entry> visitor) throws IOException {
    scanner.cat(item -> {
      if (item instanceof LogItem.EntryAppended appended && appended.entry().index() > index) {
        visitor.accept(appended.entry());
      }
    });
  }
}
