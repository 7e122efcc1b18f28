package dev.balsa.log.listing;

import static java.util.stream.Collectors.toSet;

import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.Disk;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.LogWalk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentImage;
import dev.balsa.log.segments.SegmentScan;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.ListedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log without opening it. Takes no lock and modifies nothing, so it can be used on a
 * corrupt directory or that of a running member. Not thread-safe.
 */
public final class LogScanner {
  /*
   * A read may observe a partial concurrent write, so corruption is reported only if a second read
   * finds it at the same position.
   */
  private static final int READS_MAX = 10;

  private static final int BUFFER_BYTES = 64 << 10;

  private final Disk disk;

  private LogScanner(Disk disk) {
    this.disk = disk;
  }

  /**
   * The result of a verification.
   *
   * @param segments the number of segment files
   * @param start the start of the log
   * @param lastIndex the last index, or the start index if the log is empty
   * @param hardState the term and vote
   * @param snapshot the latest complete snapshot, or null if there is none
   * @param files the state files of that snapshot, which {@link #verifyFiles} verifies
   * @param findings torn writes, unusable snapshots, and corruption; only corruption is an error
   */
  public record Verdict(
      int segments,
      LogId start,
      long lastIndex,
      HardState hardState,
      @Nullable SnapshotMeta snapshot,
      FileList files,
      List<LogItem> findings) {
    /** Makes a defensive copy of the findings. */
    public Verdict {
      findings = List.copyOf(findings);
    }

    /** Returns whether a member can start with this log. */
    public boolean isIntact() {
      return findings.stream().noneMatch(LogItem.Corruption.class::isInstance);
    }
  }

  /** Returns a scanner for the log in a data directory. */
  public static LogScanner of(Path directory) {
    return new LogScanner(FileDisk.at(directory));
  }

  /** Returns a scanner for the log on a disk. */
  public static LogScanner of(Disk disk) {
    return new LogScanner(disk);
  }

  /**
   * Verifies the log and the snapshot that it requires, using the same checks as at startup. Reads
   * the list of state files, but not the files.
   *
   * @throws dev.balsa.log.UnsupportedFormatException if the log has a record of a newer version
   * @throws IOException if a file cannot be read
   */
  public Verdict verify() throws IOException {
    for (int read = 1; ; read++) {
      try {
        return verifyOnce();
      } catch (NoSuchFileException e) {
        // A running member deleted an obsolete segment.
        if (read == READS_MAX) {
          throw e;
        }
      }
    }
  }

  private Verdict verifyOnce() throws IOException {
    List<LogItem> findings = new ArrayList<>();
    LogListing listing =
        new LogListing(item -> {
          if (item instanceof LogItem.TornTail
              || item instanceof LogItem.UnusableSnapshot
              || item instanceof LogItem.Corruption) {
            findings.add(item);
          }
        });
    Snapshots.Found snapshots = scan(listing);
    return new Verdict(
        listing.segments(),
        listing.start(),
        listing.lastIndex(),
        listing.hardState(),
        snapshots.newest(),
        files(snapshots),
        findings);
  }

  private static FileList files(Snapshots.Found snapshots) {
    return Objects.requireNonNullElse(snapshots.files(), FileList.EMPTY);
  }

  /**
   * Returns the state files of the latest complete snapshot.
   *
   * @throws IOException if a file cannot be read
   */
  public FileList files() throws IOException {
    return files(findSnapshots());
  }

  /**
   * Verifies state files, and returns those that are missing or corrupt. Ignores the files that a
   * running member has replaced since it listed them.
   *
   * @param readsContents whether to verify the checksums in addition to the sizes
   * @throws IOException if a file cannot be read
   */
  public List<LogItem.Corruption> verifyFiles(FileList files, boolean readsContents)
      throws IOException {
    List<LogItem.Corruption> found = new ArrayList<>();
    for (ListedFile file : files.files()) {
      String problem = problem(file, readsContents);
      if (problem != null) {
        found.add(new LogItem.Corruption(file.fileName(), 0, 1, problem));
      }
    }
    if (!found.isEmpty()) {
      Set<String> listed = files().files().stream().map(ListedFile::fileName).collect(toSet());
      found.removeIf(corruption -> !listed.contains(corruption.file()));
    }
    return found;
  }

  private @Nullable String problem(ListedFile listed, boolean readsContents) throws IOException {
    try (Disk.File file = disk.open(listed.fileName())) {
      if (file.sizeBytes() != listed.sizeBytes()) {
        return "the file has " + file.sizeBytes() + " bytes instead of " + listed.sizeBytes();
      }
      return !readsContents || checksum(file) == listed.checksum()
          ? null
          : "the file does not match its checksum";
    } catch (NoSuchFileException missing) {
      return "the file is missing";
    }
  }

  private static int checksum(Disk.File file) throws IOException {
    CRC32C checksum = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    for (long at = 0; file.read(at, buffer.clear()) > 0; at += buffer.limit()) {
      checksum.update(buffer.flip());
    }
    return (int) checksum.getValue();
  }

  private Snapshots.Found findSnapshots() throws IOException {
    for (int read = 1; ; read++) {
      List<String> names = snapshotNames();
      try {
        Snapshots.Found found = Snapshots.find(disk, names, null);
        // A running member deletes the list of a snapshot as soon as it has a newer one.
        if (found.unusable().isEmpty() || names.equals(snapshotNames()) || read == READS_MAX) {
          return found;
        }
      } catch (NoSuchFileException replaced) {
        if (read == READS_MAX) {
          throw replaced;
        }
      }
    }
  }

  private List<String> snapshotNames() throws IOException {
    return disk.list().stream().filter(SnapshotHeader::isSnapshot).toList();
  }

  /**
   * Passes all log items to the consumer, including readable items after corruption, followed by
   * the snapshots.
   *
   * @throws NoSuchFileException if a running member deleted a file concurrently; the call may be
   *     retried
   * @throws IOException if a file cannot be read
   */
  public void cat(Consumer<LogItem> consumer) throws IOException {
    scan(new LogListing(consumer));
  }

  private Snapshots.Found scan(LogListing listing) throws IOException {
    List<Long> ids = LogWalk.ids(disk, disk.list());
    long id = next(ids, 0);
    while (id > 0) {
      SegmentImage file;
      if (id < ids.getLast()) {
        file = SegmentImage.of(disk, id);
        if (!disk.list().contains(SegmentHeader.fileName(id))) {
          // A running member may have recycled the file during the read.
          throw new NoSuchFileException(SegmentHeader.fileName(id));
        }
      } else {
        file = readStable(id);
        ids = LogWalk.ids(disk, disk.list());
        if (next(ids, id) > 0) {
          // A running member has started the next segment, so reread this one now that it is
          // complete.
          file = SegmentImage.of(disk, id);
        }
      }
      listing.add(id, Math.max(id, ids.getLast()), file);
      id = next(ids, id);
    }
    Snapshots.Found snapshots = findSnapshots();
    listing.finish(snapshots);
    return snapshots;
  }

  /** Returns the lowest ID above the given one, or 0 if there is none. */
  private static long next(List<Long> ids, long id) {
    return ids.stream().filter(candidate -> candidate > id).findFirst().orElse(0L);
  }

  private SegmentImage readStable(long id) throws IOException {
    SegmentImage file = SegmentImage.of(disk, id);
    int corruption = corruption(file);
    for (int read = 1; corruption >= 0 && read < READS_MAX; read++) {
      SegmentImage again = SegmentImage.of(disk, id);
      int corruptionAgain = corruption(again);
      if (corruptionAgain == corruption) {
        return again;
      }
      file = again;
      corruption = corruptionAgain;
    }
    return file;
  }

  /** Returns the offset of the first corruption, or -1. */
  private static int corruption(SegmentImage file) {
    if (file.headerError() != null) {
      return 0;
    }
    SegmentScan scan = new SegmentScan(SegmentHeader.decode(file.content()), file);
    return scan.run((record, bytes) -> null) instanceof SegmentScan.End.Corrupt end
        ? end.offset()
        : -1;
  }
}
