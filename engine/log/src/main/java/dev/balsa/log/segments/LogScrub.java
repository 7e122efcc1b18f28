package dev.balsa.log.segments;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally rereads the sealed segments and the latest snapshot to detect corruption while
 * other members still have a good copy. Not thread-safe, but may run concurrently with other uses
 * of the log.
 */
public final class LogScrub implements AutoCloseable {
  /*
   * Sealed segments and complete snapshots are immutable, so they are read without locking. The
   * open segment is skipped because it is still being written and its data is recent. A round reads
   * the segments in order, then the snapshot. Each segment is verified as it is read, one buffer at
   * a time. If that fails, the whole segment is loaded and verified as at startup. That second
   * check is authoritative and locates the corruption.
   */

  /** The buffer size, which is also the maximum number of bytes read per step. */
  public static final int BUFFER_BYTES = 64 << 10;

  private final Disk disk;
  private final LogSettings settings;
  private final DurableEntries durable;
  private final OldSegments old;
  private final Snapshots snapshots;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private Disk.@Nullable File segment;
  private @Nullable SealedScan scan;
  private long segmentBytes;
  private long segmentAt;
  private @Nullable SnapshotReader snapshot;
  private @Nullable InputStream content;

  /** The current or next segment; 0 between rounds. */
  private long segmentId;

  private long lastIndex;

  LogScrub(
      Disk disk,
      LogSettings settings,
      DurableEntries durable,
      OldSegments old,
      Snapshots snapshots) {
    this.disk = disk;
    this.settings = settings;
    this.durable = durable;
    this.old = old;
    this.snapshots = snapshots;
  }

  /** Returns whether the next step starts a new round. */
  public boolean isBetweenRounds() {
    return segmentId == 0;
  }

  /**
   * Reads the next bytes and verifies each completed part.
   *
   * @param bytesMax the maximum number of bytes to read; at least 1, and capped at {@link
   *     #BUFFER_BYTES}
   * @return the number of bytes read; 0 at the end of a round
   * @throws CorruptLogException if data that the log requires is corrupt
   * @throws CorruptSnapshotException if the snapshot is corrupt but the log still has all of its
   *     entries
   * @throws IOException if an I/O error occurs
   */
  public int step(int bytesMax) throws IOException {
    if (snapshot == null && segment == null && !openSegment() && !openSnapshot()) {
      segmentId = 0;
      return 0;
    }
    int most = Math.min(bytesMax, BUFFER_BYTES);
    return snapshot == null ? readSegment(most) : readSnapshot(most);
  }

  /** Leaves the file that the last step failed to read to the next round. */
  public void skipFile() throws IOException {
    segmentId = snapshot == null && segmentId < old.firstUnsealedId() ? segmentId + 1 : 0;
    close();
  }

  private boolean openSegment() throws IOException {
    segmentId = Math.max(segmentId, durable.neededSegmentId());
    while (segmentId < old.firstUnsealedId()) {
      try {
        Disk.File opened = disk.open(SegmentHeader.fileName(segmentId));
        segment = opened;
        segmentBytes = Math.min(opened.sizeBytes(), LogSettings.SEGMENT_BYTES_MAX + 1L);
        segmentAt = 0;
        scan = new SealedScan(settings, segmentId, segmentBytes);
        return true;
      } catch (NoSuchFileException e) {
        if (segmentId >= durable.neededSegmentId()) {
          throw corrupt(0, "the segment is missing", durable.start().index() + 1);
        }
        segmentId = durable.neededSegmentId();
      }
    }
    return false;
  }

  private int readSegment(int bytesMax) throws IOException {
    Disk.File file = Objects.requireNonNull(segment);
    SealedScan inProgress = Objects.requireNonNull(scan);
    int length = (int) Math.min(bytesMax, segmentBytes - segmentAt);
    ByteBuffer piece = ByteBuffer.wrap(buffer, 0, length);
    int read = Math.max(file.read(segmentAt, piece), 0);
    inProgress.add(piece.flip());
    segmentAt += read;
    if (read == 0 || segmentAt == segmentBytes) {
      SegmentImage whole = inProgress.isIntact() ? null : SegmentImage.of(file);
      close();
      if (whole != null && segmentId >= durable.neededSegmentId()) {
        check(whole);
      }
      segmentId++;
    }
    return read;
  }

  private void check(SegmentImage file) throws CorruptLogException {
    String complaint = file.headerError();
    if (complaint != null) {
      throw corrupt(0, complaint, durable.start().index() + 1);
    }
    SegmentHeader header = SegmentHeader.decode(file.content());
    if (header.id() != segmentId || header.owner() != settings.owner()) {
      throw corrupt(0, "the file contains a different segment", header.firstIndex());
    }
    lastIndex = header.firstIndex() - 1;
    SegmentScan.End end =
        new SegmentScan(header, file)
            .run((record, all) -> {
              lastIndex = record.kind() == LogRecord.ENTRY ? record.index() : lastIndex;
              return null;
            });
    switch (end) {
      case SegmentScan.End.Sealed sealed -> {
        if (sealed.nextId() != segmentId + 1) {
          throw corrupt(
              sealed.offset(), "the end mark refers to segment " + sealed.nextId(), lastIndex + 1);
        }
      }
      case SegmentScan.End.Corrupt corruption ->
          throw corrupt(corruption.offset(), corruption.reason(), lastIndex + 1);
      case SegmentScan.End.Torn torn ->
          throw corrupt(torn.offset(), "the segment's end mark is missing", lastIndex + 1);
      case SegmentScan.End.Open open ->
          throw corrupt(open.offset(), "the segment's end mark is missing", lastIndex + 1);
    }
  }

  private CorruptLogException corrupt(int offset, String reason, long index) {
    return new CorruptLogException(
        SegmentHeader.fileName(segmentId), Sectors.position(offset), index, reason);
  }

  private boolean openSnapshot() throws IOException {
    if (snapshots.newest() == null) {
      return false;
    }
    try {
      SnapshotReader opened = snapshots.openNewest();
      snapshot = opened;
      content = opened.content();
      return true;
    } catch (CorruptSnapshotException corruption) {
      segmentId = 0;
      throw needed(corruption);
    }
  }

  private int readSnapshot(int bytesMax) throws IOException {
    SnapshotReader reader = Objects.requireNonNull(snapshot);
    InputStream from = Objects.requireNonNull(content);
    int total = 0;
    boolean over = !reader.meta().equals(snapshots.newest());
    try {
      while (!over && total < bytesMax) {
        int some = from.read(buffer, 0, bytesMax - total);
        over = some < 0;
        total += Math.max(some, 0);
      }
    } catch (CorruptSnapshotException corruption) {
      over = true;
      if (reader.meta().equals(snapshots.newest())) {
        throw needed(corruption);
      }
    } finally {
      if (over) {
        segmentId = 0;
        close();
      }
    }
    return total;
  }

  /** Determines, as at startup, whether the log requires the corrupt snapshot. */
  private IOException needed(CorruptSnapshotException corruption) {
    CorruptLogException startupFailure =
        new Snapshots.Found(null, 0, null, List.of(corruption)).validate(durable.start());
    return startupFailure == null ? corruption : startupFailure;
  }

  /**
   * Closes the file being read.
   *
   * @throws IOException if an I/O error occurs
   */
  @Override
  public void close() throws IOException {
    if (segment != null) {
      segment.close();
      segment = null;
      scan = null;
    }
    if (snapshot != null) {
      snapshot.close();
      snapshot = null;
      content = null;
    }
  }
}
