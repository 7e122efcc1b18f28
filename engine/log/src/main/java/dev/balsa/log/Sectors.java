package dev.balsa.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The sector layout of a segment file. Sector writes are atomic. Each sector ends with a stamp that
 * identifies the segment for which it was last written.
 *
 * <p>Records use the remaining bytes. An <em>offset</em> counts only those bytes; a
 * <em>position</em> counts all bytes in the file.
 */
public final class Sectors {
  /*
   * A sector stamped with a lower segment number was never written for this segment. This
   * distinguishes a torn write from corruption (rule D2), both in a new file, which is filled with
   * stamps for segment 0, and in a recycled one. A stamp is the segment number mixed with the owner
   * and the sector index by an invertible function. Any other value, such as zeros, a stamp with a
   * flipped bit, or a misplaced stamp, decodes to an unused segment number with overwhelming
   * probability.
   */
  /** The unit of atomic disk writes, in bytes. */
  public static final int SECTOR_BYTES = 512;

  /** Size of a sector without its stamp, in bytes. */
  public static final int CONTENT_BYTES = SECTOR_BYTES - Long.BYTES;

  private final long owner;
  private final long segmentId;

  public Sectors(long owner, long segmentId) {
    this.owner = owner;
    this.segmentId = segmentId;
  }

  /** Rounds a position up to a sector boundary. */
  public static int roundUp(int position) {
    return (position + SECTOR_BYTES - 1) & -SECTOR_BYTES;
  }

  /** Rounds an offset up to a sector boundary. */
  public static int next(int offset) {
    return Math.ceilDiv(offset, CONTENT_BYTES) * CONTENT_BYTES;
  }

  /** Returns the content capacity of a file of the given size, in bytes. */
  public static int contentBytes(long fileBytes) {
    return (int) (fileBytes / SECTOR_BYTES) * CONTENT_BYTES;
  }

  /** Converts an offset to a file position. */
  public static int position(int offset) {
    return offset / CONTENT_BYTES * SECTOR_BYTES + offset % CONTENT_BYTES;
  }

  /**
   * Converts a file position to an offset. A position within a stamp maps to the start of the next
   * sector.
   */
  public static int offset(int position) {
    return position / SECTOR_BYTES * CONTENT_BYTES
        + Math.min(position % SECTOR_BYTES, CONTENT_BYTES);
  }

  /**
   * Converts the content at the start of a buffer to stamped sectors, in place.
   *
   * @param offset the offset of the first sector
   * @param contentBytes the content length, a multiple of {@link #CONTENT_BYTES}
   * @return the buffer, ready to be written to the file
   */
  public ByteBuffer stamp(ByteBuffer buffer, int offset, int contentBytes) {
    int count = contentBytes / CONTENT_BYTES;
    buffer.clear().limit(count * SECTOR_BYTES);
    for (int i = count - 1; i >= 0; i--) {
      buffer.put(i * SECTOR_BYTES, buffer, i * CONTENT_BYTES, CONTENT_BYTES);
      buffer.putLong(i * SECTOR_BYTES + CONTENT_BYTES, stamp(offset / CONTENT_BYTES + i));
    }
    return buffer;
  }

  /**
   * Writes the stamps for the given file position into a buffer of sectors, leaving the content
   * unchanged.
   */
  public void fill(ByteBuffer sectors, int position) {
    for (int at = 0; at + SECTOR_BYTES <= sectors.limit(); at += SECTOR_BYTES) {
      sectors.putLong(at + CONTENT_BYTES, stamp((position + at) / SECTOR_BYTES));
    }
  }

  /**
   * Removes the stamps from a buffer of sectors, discarding an incomplete last sector.
   *
   * @return the stamps
   */
  public static long[] stripStamps(ByteBuffer sectors) {
    long[] stamps = new long[sectors.limit() / SECTOR_BYTES];
    for (int i = 0; i < stamps.length; i++) {
      stamps[i] = sectors.getLong(i * SECTOR_BYTES + CONTENT_BYTES);
      sectors.put(i * CONTENT_BYTES, sectors, i * SECTOR_BYTES, CONTENT_BYTES);
    }
    sectors.position(0).limit(stamps.length * CONTENT_BYTES);
    return stamps;
  }

  /**
   * Fills the buffer with sectors, starting with the one that contains the offset, and removes the
   * stamps.
   *
   * @return the offset of the first byte in the buffer
   */
  public static int read(Disk.File file, int offset, ByteBuffer into) throws IOException {
    int sector = offset / CONTENT_BYTES;
    file.read((long) sector * SECTOR_BYTES, into.clear());
    stripStamps(into.flip());
    return sector * CONTENT_BYTES;
  }

  /** Returns whether a sector was written for this segment. */
  public boolean isWritten(long stamp, int sector) {
    return stamp == stamp(sector);
  }

  /** Returns whether a sector is unwritten or was last written for an older segment. */
  public boolean isUnwritten(long stamp, int sector) {
    long number = unmixed(stamp) ^ sectorSalt(sector);
    return number >= 0 && number < segmentId;
  }

  /** Returns the owner for which a sector of a segment would have the given stamp. */
  public static long owner(long segmentId, long stamp, int sector) {
    return unmixed(unmixed(stamp) ^ segmentId) - sector;
  }

  private long stamp(int sector) {
    return mixed(segmentId ^ sectorSalt(sector));
  }

  private long sectorSalt(int sector) {
    return mixed(owner + sector);
  }

  /** Applies Stafford's Mix13, the finalizer of SplitMix64. */
  private static long mixed(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  /** Inverts {@link #mixed}. */
  private static long unmixed(long value) {
    long z = (value ^ (value >>> 31) ^ (value >>> 62)) * 0x319642b2d24d8ec3L;
    z = (z ^ (z >>> 27) ^ (z >>> 54)) * 0x96de1b173f119089L;
    return z ^ (z >>> 30) ^ (z >>> 60);
  }
}
