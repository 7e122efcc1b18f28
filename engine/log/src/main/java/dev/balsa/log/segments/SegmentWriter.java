package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes to the open segment and rolls over to the next one. Not thread-safe. */
final class SegmentWriter {
  private final NextSegment next;
  private Disk.File file;
  private SegmentHeader header;
  private Sectors sectors;
  private Checksum checksum;
  private int writtenBytes;
  private int syncedBytes;

  /** Creates a writer for an open segment that is durable up to {@code syncedBytes}. */
  SegmentWriter(NextSegment next, Disk.File file, SegmentHeader header, int syncedBytes) {
    this.next = next;
    this.file = file;
    this.header = header;
    this.sectors = new Sectors(header.owner(), header.id());
    this.checksum = new Checksum(header.owner(), header.id());
    this.writtenBytes = syncedBytes;
    this.syncedBytes = syncedBytes;
  }

  /** Writes a batch to the open segment. */
  public void write(Batch batch) throws IOException {
    int end = batch.end();
    file.write(Sectors.position(batch.offset()), batch.finished(checksum, sectors, syncedBytes));
    writtenBytes = end;
  }

  /** Makes all writes durable. */
  public void sync() throws IOException {
    file.sync();
    int bytes = writtenBytes - syncedBytes;
    syncedBytes = writtenBytes;
    next.wrote(header, syncedBytes, bytes);
  }

  /**
   * Prepares the next segment except for its header.
   *
   * @throws DiskFullException if the disk is full; nothing is changed, and the call may be retried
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

  public long segmentId() {
    return header.id();
  }

  /**
   * Seals the open segment, which must be durable, and starts the next one, which must be prepared.
   */
  public void roll(SegmentHeader newHeader) throws IOException {
    if (writtenBytes != syncedBytes) {
      throw new IllegalStateException("segment " + header.id() + " is not durable yet");
    }
    Disk.File newFile = next.take(newHeader.id()).complete(newHeader);
    seal(file, header, syncedBytes, newHeader);
    file.close();
    file = newFile;
    header = newHeader;
    sectors = new Sectors(header.owner(), header.id());
    checksum = new Checksum(header.owner(), header.id());
    writtenBytes = SegmentHeader.BYTES;
    syncedBytes = SegmentHeader.BYTES;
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
    batch.add(checksum, next.chain(), LogRecord.SEAL, header.group(), 0, next.id());
    Sectors sectors = new Sectors(header.owner(), header.id());
    file.write(Sectors.position(offset), batch.finished(checksum, sectors, offset));
    file.sync();
  }

  /** Closes the files without syncing them. */
  public void close() throws IOException {
    file.close();
    next.close();
  }
}
