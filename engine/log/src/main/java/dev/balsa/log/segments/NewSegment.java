package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A segment file under construction. It has a temporary name until it is filled and durable, so a
 * crash leaves either a complete file or none. Not thread-safe.
 */
public final class NewSegment {
  /*
   * The file is filled page by page, because after larger writes some file systems mark a whole
   * large unit dirty on each small write. Filling allocates the blocks up front, so later syncs
   * have no allocation to record and are much cheaper than syncs of a growing file.
   */
  private static final int PAGE_BYTES = 4096;

  /** A recycled file is checked in pieces of this size, and rarely needs a write. */
  private static final int READ_BYTES = 16 * PAGE_BYTES;

  private final Disk disk;
  private final long id;
  private final int segmentBytes;
  private final Disk.File file;
  private final Sectors unwritten;
  private final Sectors own;
  private final ByteBuffer piece;
  private final boolean used;
  private volatile int filled;
  private boolean hasUnsyncedPages;

  private NewSegment(
      Disk disk, long id, long owner, int segmentBytes, Disk.File file, boolean used) {
    this.disk = disk;
    this.id = id;
    this.segmentBytes = segmentBytes;
    this.file = file;
    this.used = used;
    this.piece = ByteBuffer.allocate(used ? READ_BYTES : PAGE_BYTES);
    this.unwritten = new Sectors(owner, 0);
    this.own = new Sectors(owner, id);
  }

  /**
   * Creates the file without filling it.
   *
   * @throws DiskFullException if the disk is full
   */
  public static NewSegment create(Disk disk, long id, long owner, int segmentBytes)
      throws IOException {
    try {
      Disk.File file = disk.create(SegmentHeader.newFileName(id));
      return new NewSegment(disk, id, owner, segmentBytes, file, false);
    } catch (DiskFullException full) {
      throw noSpace(id, segmentBytes, 0, full);
    }
  }

  /** Reuses a former segment file that has already been given the temporary name. */
  public static NewSegment used(Disk disk, long id, long owner, int segmentBytes)
      throws IOException {
    Disk.File file = disk.openForWriting(SegmentHeader.newFileName(id));
    return new NewSegment(disk, id, owner, segmentBytes, file, true);
  }

  public long id() {
    return id;
  }

  /** Returns the space that the file occupies. May be called from any thread. */
  int filledBytes() {
    return used ? segmentBytes : filled;
  }

  /** Returns whether the file has been completely filled. */
  public boolean full() {
    return filled == segmentBytes;
  }

  /**
   * Fills the next part of the file with the stamps of unwritten sectors. In a recycled file,
   * sectors that already have such a stamp are skipped.
   *
   * @throws DiskFullException if the disk is full; the file is closed and deleted
   */
  public void fill(long bytesWanted) throws IOException {
    try {
      long until = Math.min(segmentBytes, filled + bytesWanted);
      while (filled < until) {
        int at = filled;
        int length = Math.min(piece.capacity(), segmentBytes - at);
        piece.clear().limit(length);
        if (used) {
          file.read(at, piece);
        }
        for (int page = 0; page < length; page += PAGE_BYTES) {
          fillPage(at + page, piece.slice(page, Math.min(PAGE_BYTES, length - page)));
        }
        filled = at + length;
      }
    } catch (DiskFullException full) {
      abandon();
      throw noSpace(id, segmentBytes, filled, full);
    }
  }

  private void fillPage(int position, ByteBuffer page) throws IOException {
    if (!used || !isUnwritten(position, page)) {
      unwritten.fill(page, position);
      file.write(position, page);
      hasUnsyncedPages = true;
    }
  }

  private boolean isUnwritten(int position, ByteBuffer page) {
    for (int at = 0; at < page.limit(); at += Sectors.SECTOR_BYTES) {
      long stamp = page.getLong(at + Sectors.CONTENT_BYTES);
      if (!own.isUnwritten(stamp, (position + at) / Sectors.SECTOR_BYTES)) {
        return false;
      }
    }
    return true;
  }

  /** Makes the filled part durable. A sync without data would still flush the disk's cache. */
  public void sync() throws IOException {
    if (hasUnsyncedPages) {
      file.sync();
      hasUnsyncedPages = false;
    }
  }

  /** Stamps whole sectors of content and writes them to the filled file, before it is completed. */
  void write(int offset, ByteBuffer content) throws IOException {
    int length = content.remaining();
    ByteBuffer sectors = ByteBuffer.allocate(Sectors.position(length)).put(content);
    file.write(Sectors.position(offset), own.stamp(sectors, offset, length));
  }

  /**
   * Fills the remainder, writes the header, syncs the file, and renames it to its final name.
   *
   * @return the segment, open for writing
   */
  Disk.File complete(SegmentHeader header) throws IOException {
    fill(segmentBytes);
    file.write(0, header.encode());
    publish();
    return file;
  }

  /** Syncs the filled file and durably gives it its final name. */
  void publish() throws IOException {
    file.sync();
    disk.rename(SegmentHeader.newFileName(id), SegmentHeader.fileName(id));
    disk.sync();
  }

  Disk.File file() {
    return file;
  }

  /** Closes the file, which is deleted at the next start. */
  public void close() throws IOException {
    file.close();
  }

  private static DiskFullException noSpace(
      long id, int segmentBytes, int filled, DiskFullException full) {
    return new DiskFullException(
        "No space for "
            + SegmentHeader.fileName(id)
            + ": a log segment needs "
            + segmentBytes
            + " bytes, but only "
            + filled
            + " could be written. Free some disk space; no durable data was lost.",
        full);
  }

  private void abandon() throws IOException {
    file.close();
    disk.delete(SegmentHeader.newFileName(id));
  }
}
