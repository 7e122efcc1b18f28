package dev.balsa.log.backup;

import static dev.balsa.log.directory.StagedDirectory.MANIFEST;

import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.disk.FileChecks;
import dev.balsa.log.files.FileList;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotScan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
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
  private long lastIndex;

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
    scanner.cat(item -> {
      if (item instanceof LogItem.EntryAppended appended) {
        lastIndex = appended.entry().index();
      }
    });
  }

  /** Returns the last entry of the snapshot, or the origin if there is none. */
  public LogId start() {
    SnapshotMeta snapshot = verdict.snapshot();
    return snapshot == null ? LogId.ORIGIN : snapshot.logStart();
  }

  /** Returns the index of the last entry that was found, which may lie beyond corruption. */
  public long lastIndex() {
    return Math.max(lastIndex, start().index());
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
   * Visits the entries after the snapshot in order. The last ones may be uncommitted.
   *
   * @return whether corruption may have hidden further entries
   */
  public boolean readEntries(Consumer<Entry> visitor) throws IOException {
    return FinalEntries.forEach(scanner, start(), Long.MAX_VALUE, visitor::accept);
  }

  /** Returns the peer addresses of the voters, as far as the log's directory still has them. */
  public List<String> voterAddresses(Path directory, int highestLevel) throws IOException {
    if (FileChecks.exists(directory.resolve(MANIFEST))) {
      return manifest(directory).getProperty("voters", "").lines().toList();
    }
    SnapshotMeta snapshot = verdict.snapshot();
    if (verdict.isIntact()) {
      return DirectorySummary.voterAddresses(directory, directory, highestLevel);
    }
    Configuration configuration = snapshot == null ? Configuration.NONE : snapshot.configuration();
    return configuration.addresses().stream()
        .filter(each -> configuration.voters().contains(each.member()))
        .map(Configuration.Address::address)
        .toList();
  }

  /** Returns the last index that a backup recorded, or 0. Its log may have been truncated since. */
  public static long recordedLastIndex(Path directory) throws IOException {
    String recorded = manifest(directory).getProperty("lastIndex", "");
    return recorded.matches("[0-9]{1,18}") ? Long.parseLong(recorded) : 0;
  }

  private static Properties manifest(Path directory) throws IOException {
    Properties manifest = new Properties();
    if (FileChecks.exists(directory.resolve(MANIFEST))) {
      try (InputStream in = Files.newInputStream(directory.resolve(MANIFEST))) {
        manifest.load(in);
      }
    }
    return manifest;
  }
}
