package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Writes to the open segment and rolls over to the next one. Not thread-safe. */
final class SegmentWriter {
  /** An early roll leaves at most 1/8 of a segment unused. */
  private static final int UNUSED_PART = 8;

  private final NextSegment next;
  private final OldSegments old;
  private Disk.File file;
  private SegmentHeader header;
  private Sectors sectors;
  private Checksum checksum;
  private int writtenBytes;
  private int syncedBytes;
  private int largestSyncBytes;

  /** The previous segment, until the header of the open one is durable. */
  private OldSegments.@Nullable Unsealed previous;

  /** Creates a writer for an open segment that is durable up to {@code syncedBytes}. */
  SegmentWriter(
      NextSegment next, OldSegments old, Disk.File file, SegmentHeader header, int syncedBytes) {
    this.next = next;
    this.old = old;
    this.file = file;
    this.header = header;
    this.sectors = new Sectors(header.owner(), header.id());
    this.checksum = new Checksum(header.owner(), header.id());
    this.writtenBytes = syncedBytes;
    this.syncedBytes = syncedBytes;
  }

  /** Writes a batch to the open segment, preceded by the header if it is the first. */
  public void write(Batch batch) throws IOException {
    if (batch.opens() != null) {
      file.write(0, header.encode());
    }
    int end = batch.end();
    file.write(Sectors.position(batch.offset()), batch.finished(checksum, sectors, syncedBytes));
    writtenBytes = end;
  }

  /** Makes all writes durable. */
  public void sync() throws IOException {
    file.sync();
    int bytes = writtenBytes - syncedBytes;
    syncedBytes = writtenBytes;
    largestSyncBytes = Math.max(largestSyncBytes, bytes);
    if (previous != null) {
      old.add(previous);
      previous = null;
    }
    next.wrote(header, syncedBytes, bytes);
  }

  /**
   * Returns whether the next batch should start the next segment although the open one has space
   * left. Batches that are split between two segments need a sync for each.
   */
  boolean shouldRollEarly(int remainingBytes) {
    return remainingBytes < Math.min(largestSyncBytes, header.segmentBytes() / UNUSED_PART)
        && next.isReady();
  }

  /**
   * Prepares the next segment except for its header.
   *
   * @throws dev.balsa.log.DiskFullException if the disk is full; nothing is changed, and the call
   *     may be retried
   */
  public void prepare() throws IOException {
    next.finish(header.id() + 1);
  }

  /** Returns whether the next segment could not be allocated because the disk was full. */
  public boolean lacksNext() {
    return next.isDiskFull();
  }

  public NextSegment next() {
    return next;
  }

  OldSegments old() {
    return old;
  }

  public long segmentId() {
    return header.id();
  }

  /**
   * Leaves the open segment, which must be durable, for the next one, which must be prepared.
   * Performs no I/O.
   */
  public void roll(SegmentHeader newHeader) throws IOException {
    if (writtenBytes != syncedBytes) {
      throw new IllegalStateException("segment " + header.id() + " is not durable yet");
    }
    Disk.File newFile = next.take(newHeader.id());
    previous = new OldSegments.Unsealed(file, header, syncedBytes, newHeader);
    file = newFile;
    header = newHeader;
    sectors = new Sectors(header.owner(), header.id());
    checksum = new Checksum(header.owner(), header.id());
    writtenBytes = 0;
    syncedBytes = 0;
    largestSyncBytes = 0;
  }

  /**
   * Writes a segment's end mark once the next segment is durable, so that recovery can detect its
   * loss.
   */
  static void seal(Disk.File file, SegmentHeader header, int offset, SegmentHeader next)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(Sectors.SECTOR_BYTES);
    Batch batch = new Batch(null, header.id(), offset, next.sequence(), next.chain(), buffer);
    Checksum checksum = new Checksum(header.owner(), header.id());
    batch.add(checksum, next.chain(), LogRecord.SEAL, 0, next.id());
    Sectors sectors = new Sectors(header.owner(), header.id());
    file.write(Sectors.position(offset), batch.finished(checksum, sectors, offset));
    file.sync();
  }

  /** Closes the files without syncing them. */
  public void close() throws IOException {
    old.close();
    if (previous != null) {
      previous.file().close();
    }
    file.close();
    next.close();
  }
}
