package dev.balsa.log.segments;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments of a log in order and verifies that each continues the previous one.
 * Read-only.
 */
public final class LogWalk {
  private final Replay replay;
  private final @Nullable LogSettings settings;
  private @Nullable Segment before;
  private boolean foundUnsupported;
  private long firstId;

  /**
   * A scanned segment.
   *
   * @param file the contents of the file
   * @param end how the segment ends; never {@link SegmentScan.End.Corrupt}
   * @param sequence the sequence number of the next batch
   * @param chain the checksum of the last valid record
   */
  public record Segment(
      SegmentHeader header, SegmentImage file, SegmentScan.End end, long sequence, int chain) {
    String name() {
      return SegmentHeader.fileName(header.id());
    }
  }

  /**
   * Creates a walk that starts at the first segment.
   *
   * @param settings the required owner, or null to accept any
   */
  public LogWalk(Replay replay, @Nullable LogSettings settings) {
    this.replay = replay;
    this.settings = settings;
  }

  /**
   * Returns the sorted numbers of the log's segments. A last file that is ready but has no header
   * yet is not part of the log.
   *
   * @param names the files on the disk
   * @throws java.nio.file.NoSuchFileException if a running member deleted a file concurrently
   */
  public static List<Long> ids(Disk disk, List<String> names) throws IOException {
    List<Long> ids = names.stream().map(SegmentHeader::idOf).filter(id -> id > 0).sorted().toList();
    boolean endsWithReady =
        !ids.isEmpty() && ids.contains(ids.getLast() - 1) && isReady(disk, ids.getLast());
    return endsWithReady ? ids.subList(0, ids.size() - 1) : ids;
  }

  /**
   * Applies rule D2 to a header: it was never synced if its sector has the stamp of a lower segment
   * and no batch records it as synced. {@link #finish} checks the previous segment's end mark.
   */
  private static boolean isReady(Disk disk, long id) throws IOException {
    SegmentHeader header = readHeader(disk, id);
    if (header != null && header.id() == id) {
      return false;
    }
    SegmentHeader previous = readHeader(disk, id - 1);
    if (previous == null) {
      return false;
    }
    SegmentImage file = SegmentImage.of(disk, id);
    return file.content().limit() >= SegmentHeader.BYTES
        && file.isUnwritten(new Sectors(previous.owner(), id), 0)
        && !file.isRecordedAsSynced(new Checksum(previous.owner(), id), 0);
  }

  private static @Nullable SegmentHeader readHeader(Disk disk, long id) throws IOException {
    try (Disk.File file = disk.open(SegmentHeader.fileName(id))) {
      ByteBuffer head = ByteBuffer.allocate(SegmentHeader.BYTES);
      file.read(0, head);
      return SegmentHeader.validate(head.flip(), file.sizeBytes()) == null
          ? SegmentHeader.decode(head)
          : null;
    }
  }

  /** Returns whether a segment has an end mark, which implies that the next segment must exist. */
  static boolean sealed(Segment segment) {
    return segment.end() instanceof SegmentScan.End.Sealed;
  }

  /**
   * Reads the next segment.
   *
   * @param id the segment number
   * @param lastId the highest segment number
   * @param file the contents of the file
   * @param visitor called with each record after it is replayed
   * @throws CorruptLogException if a segment is missing, corrupt, or does not continue the previous
   *     one. The cause is an {@link UnsupportedFormatException} if the segment is intact but
   *     contains an unknown record
   */
  public Segment next(long id, long lastId, SegmentImage file, SegmentScan.Visitor visitor)
      throws CorruptLogException {
    long expected = before == null ? id : before.header().id() + 1;
    if (id != expected) {
      throw corrupt(
          expected, 0, "the segment is missing, but " + SegmentHeader.fileName(id) + " exists");
    }
    SegmentHeader header = header(id, file);
    long after = (lastId - id) * (long) header.segmentBytes();
    replay.begin(id, after <= 2 * replay.recentEntries().bytesMax());
    SegmentScan scan = new SegmentScan(header, file);
    SegmentScan.End end = scan.run((record, bytes) -> both(visitor, record, bytes));
    if (end instanceof SegmentScan.End.Corrupt corruption) {
      CorruptLogException unreadable = corrupt(id, corruption.offset(), corruption.reason());
      if (foundUnsupported) {
        unreadable.initCause(
            new UnsupportedFormatException(
                SegmentHeader.fileName(id) + ": " + corruption.reason()));
      }
      throw unreadable;
    }
    if (end instanceof SegmentScan.End.Sealed seal && seal.nextId() != id + 1) {
      throw corrupt(id, seal.offset(), "the end mark refers to segment " + seal.nextId());
    }
    Segment segment = new Segment(header, file, end, scan.sequence(), scan.chain());
    before = segment;
    if (id + 1 < lastId && !sealed(segment)) {
      throw corrupt(id, 0, "the segment's end mark is missing");
    }
    return segment;
  }

  /**
   * Checks that no segment is missing at either end. Segments before the first may be absent only
   * if the start of the log has moved past them.
   *
   * @throws CorruptLogException if a segment is missing
   */
  public void finish(Segment last) throws CorruptLogException {
    if (replay.hasGap()) {
      throw new CorruptLogException(
          SegmentHeader.fileName(firstId - 1),
          0,
          replay.start().index() + 1,
          "the segment is missing, but its entries have not been compacted");
    }
    if (last.end() instanceof SegmentScan.End.Sealed seal) {
      throw corrupt(
          seal.nextId(),
          0,
          "the segment or its header is missing, but " + last.name() + " refers to it");
    }
  }

  private @Nullable String both(SegmentScan.Visitor visitor, LogRecord record, ByteBuffer bytes) {
    String error = replay.accept(record, bytes);
    foundUnsupported = error != null && Replay.isUnsupported(record, bytes);
    return error == null ? visitor.accept(record, bytes) : error;
  }

  private SegmentHeader header(long id, SegmentImage file) throws CorruptLogException {
    String error = file.headerError();
    if (error != null) {
      throw corrupt(id, 0, error);
    }
    SegmentHeader header = SegmentHeader.decode(file.content());
    long owner =
        settings != null
            ? settings.owner()
            : before != null ? before.header().owner() : header.owner();
    if (header.id() != id) {
      error = "the file contains segment " + header.id();
    } else if (header.owner() != owner) {
      error =
          String.format(
              "it was written by data directory %016x, but this is %016x", header.owner(), owner);
    } else if (before != null
        && (before.chain() != header.chain() || before.sequence() != header.sequence())) {
      error = "it does not continue where " + before.name() + " ends";
    } else if (before == null && id > 1) {
      // Earlier segments may have been deleted; finish() verifies that they were obsolete.
      replay.adopt(header);
    } else {
      error = replay.validate(header);
    }
    if (error != null) {
      throw corrupt(id, 0, error);
    }
    firstId = before == null ? id : firstId;
    return header;
  }

  private CorruptLogException corrupt(long id, int offset, String reason) {
    return new CorruptLogException(
        SegmentHeader.fileName(id),
        Sectors.position(offset),
        replay.terms().lastIndex() + 1,
        reason);
  }
}
