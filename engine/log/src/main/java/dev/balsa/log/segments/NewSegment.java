package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A segment file that is being prepared. Until it is complete and durable it has a temporary name,
 * so that a crash leaves either no new segment or a complete one. For one thread.
 */
public final class NewSegment {
  /*
   * The file is filled page by page: after larger writes, some file systems treat a whole large
   * unit as dirty when a small record is written later. Filling allocates real blocks, so that a
   * later sync has no allocation to record. That makes it much cheaper than the sync of a growing
   * file.
   */
  private static final int PIECE_BYTES = 4096;

  private final Disk disk;
  private final long id;
  private final int segmentBytes;
  private final Disk.File file;
  private final Sectors unreached;
  private final Sectors own;
  private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
  private final boolean used;
  private int filled;

  private NewSegment(
      Disk disk, long id, long owner, int segmentBytes, Disk.File file, boolean used) {
    this.disk = disk;
    this.id = id;
    this.segmentBytes = segmentBytes;
    this.file = file;
    this.used = used;
    this.unreached = new Sectors(owner, 0);
    this.own = new Sectors(owner, id);
  }

  /**
   * Creates the file, without filling it.
   *
   * @throws DiskFullException if there is no room
   */
  public static NewSegment create(Disk disk, long id, long owner, int segmentBytes)
      throws IOException {
    try {
      Disk.File file = disk.create(SegmentHeader.newFileName(id));
      return new NewSegment(disk, id, owner, segmentBytes, file, false);
    } catch (DiskFullException full) {
      throw noRoom(id, segmentBytes, 0, full);
    }
  }

  /**
   * Creates the file and fills it. On a full disk it uses the reserve.
   *
   * @throws DiskFullException if there is no room, and no reserve of this length
   */
  static NewSegment filled(
      Disk disk, LogSettings settings, long id, int segmentBytes, ReserveSegment reserve)
      throws IOException {
    try {
      NewSegment segment = create(disk, id, settings.owner(), segmentBytes);
      segment.fill(segmentBytes);
      return segment;
    } catch (DiskFullException full) {
      if (!reserve.isWhole() || segmentBytes != settings.segmentBytes()) {
        throw full;
      }
      reserve.giveTo(SegmentHeader.newFileName(id));
      NewSegment segment = used(disk, id, settings.owner(), segmentBytes);
      segment.fill(segmentBytes);
      return segment;
    }
  }

  /** Reuses a file that already has the temporary name, and was an older segment or the reserve. */
  public static NewSegment used(Disk disk, long id, long owner, int segmentBytes)
      throws IOException {
    Disk.File file = disk.openForWriting(SegmentHeader.newFileName(id));
    return new NewSegment(disk, id, owner, segmentBytes, file, true);
  }

  /** The number of the segment. */
  public long id() {
    return id;
  }

  /** The length of the file. */
  int segmentBytes() {
    return segmentBytes;
  }

  /** Whether the file is filled completely. */
  public boolean full() {
    return filled == segmentBytes;
  }

  /**
   * Fills the next part of the file with the stamps of unwritten sectors. In a reused file, sectors
   * that already have such a stamp stay as they are.
   *
   * @throws DiskFullException if there is no room; the file is then closed and deleted
   */
  public void fill(long bytesWanted) throws IOException {
    try {
      long until = Math.min(segmentBytes, filled + bytesWanted);
      while (filled < until) {
        int length = Math.min(PIECE_BYTES, segmentBytes - filled);
        if (!used || !isUnreached(length)) {
          unreached.fill(piece.clear().limit(length), filled);
          file.write(filled, piece);
        }
        filled += length;
      }
    } catch (DiskFullException full) {
      abandon();
      throw noRoom(id, segmentBytes, filled, full);
    }
  }

  private boolean isUnreached(int length) throws IOException {
    file.read(filled, piece.clear().limit(length));
    for (int at = 0; at < length; at += Sectors.SECTOR_BYTES) {
      long stamp = piece.getLong(at + Sectors.CONTENT_BYTES);
      if (!own.isUnreached(stamp, (filled + at) / Sectors.SECTOR_BYTES)) {
        return false;
      }
    }
    return true;
  }

  /** Makes the filled part durable. */
  public void sync() throws IOException {
    file.sync();
  }

  /** Writes whole sectors, given without stamps, into the filled file before it is valid. */
  void write(int offset, ByteBuffer content) throws IOException {
    int length = content.remaining();
    ByteBuffer sectors = ByteBuffer.allocate(Sectors.position(length)).put(content);
    file.write(Sectors.position(offset), own.stamp(sectors, offset, length));
  }

  /**
   * Fills the rest, writes the header, makes the file durable and gives it its final name.
   *
   * @return the segment, open for writing
   */
  Disk.File complete(SegmentHeader header) throws IOException {
    fill(segmentBytes);
    file.write(0, header.encode());
    file.sync();
    disk.rename(SegmentHeader.newFileName(id), SegmentHeader.fileName(id));
    disk.sync();
    return file;
  }

  /** Closes the file; the next start deletes it. */
  public void close() throws IOException {
    file.close();
  }

  private static DiskFullException noRoom(
      long id, int segmentBytes, int filled, DiskFullException full) {
    return new DiskFullException(
        "No room for "
            + SegmentHeader.fileName(id)
            + ": a log segment needs "
            + segmentBytes
            + " bytes, and the disk took "
            + filled
            + ". Free some space; nothing that was durable is lost.",
        full);
  }

  private void abandon() throws IOException {
    file.close();
    disk.delete(SegmentHeader.newFileName(id));
  }
}
