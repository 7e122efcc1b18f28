package dev.balsa.log.backup;

import dev.balsa.core.Entry;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.files.FileList;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotScan;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * The latest intact snapshot of a backup or a stopped member, and the entries that follow it
 * without a gap. The log may be corrupt. Modifies nothing. Not thread-safe.
 */
public final class ReadableLog {
  /** Reads the content of a snapshot. */
  public interface ContentReader {
    /** Reads the content without closing the stream. */
    void read(InputStream content) throws IOException;
  }

  private final Disk disk;
  private final LogScanner scanner;
  private final LogScanner.Verdict verdict;

  /**
   * Scans the log.
   *
   * @throws CorruptLogException if the log does not start with entry 1 and its snapshot is lost
   */
  public ReadableLog(Disk disk) throws IOException {
    this.disk = disk;
    this.scanner = LogScanner.of(disk);
    this.verdict = scanner.verify();
    if (start().index() < verdict.start().index()) {
      BackupCopy.requireIntact(verdict.findings());
    }
  }

  /** Returns the last entry of the snapshot, or the origin if there is none. */
  public LogId start() {
    SnapshotMeta snapshot = verdict.snapshot();
    return snapshot == null ? LogId.ORIGIN : snapshot.logStart();
  }

  /** Returns whether the log and its snapshot are free of corruption. */
  public boolean isIntact() {
    return verdict.isIntact();
  }

  /** Returns the state files of the snapshot, which have not been verified. */
  public FileList files() {
    return verdict.files();
  }

  /** Passes the content of the snapshot to a reader, if there is a snapshot. */
  public void readSnapshot(ContentReader reader) throws IOException {
    SnapshotMeta snapshot = verdict.snapshot();
    if (snapshot != null) {
      String name = SnapshotHeader.fileName(snapshot);
      try (Disk.File file = disk.open(name)) {
        reader.read(SnapshotReader.content(SnapshotScan.of(name, file, null)));
      }
    }
  }

  /**
   * Visits the entries after the snapshot in order, up to the first gap. The last ones may be
   * uncommitted.
   *
   * @return whether the log may have had entries that cannot be read
   */
  public boolean readEntries(Consumer<Entry> visitor) throws IOException {
    return FinalEntries.forEach(scanner, start(), Long.MAX_VALUE, visitor::accept);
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
