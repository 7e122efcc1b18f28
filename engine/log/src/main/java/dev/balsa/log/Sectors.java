package dev.balsa.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The sectors of a segment file. A disk writes a sector completely or not at all. Each one ends
 * with a stamp: the number of the segment for which it was last written.
 *
 * <p>Records use the other bytes. An <em>offset</em> counts only these; a <em>position</em> is a
 * position in the file.
 */
public final class Sectors {
  /*
   * A sector with the stamp of a lower segment was never written for this one. That is how a torn
   * write is told from rot (rule D2), both in a new file, which is filled with stamps of segment
   * 0, and in the reused file of an older segment. A stamp is the segment number, mixed with the
   * owner and the place of the sector by an invertible function. Any other value, for example
   * zeros, a stamp with a changed bit or one from another place, gives a number that no segment
   * has had, except in one case of many billions.
   */
  /** Bytes that a disk writes completely or not at all. */
  public static final int SECTOR_BYTES = 512;

  /** Bytes of a sector without its stamp. */
  public static final int CONTENT_BYTES = SECTOR_BYTES - Long.BYTES;

  private final long owner;
  private final long segmentId;

  public Sectors(long owner, long segmentId) {
    this.owner = owner;
    this.segmentId = segmentId;
  }

  /** The position of the next sector, or this one if a sector begins here. */
  public static int roundUp(int position) {
    return (position + SECTOR_BYTES - 1) & -SECTOR_BYTES;
  }

  /** The offset of the next sector, or this one if a sector begins here. */
  public static int next(int offset) {
    return Math.ceilDiv(offset, CONTENT_BYTES) * CONTENT_BYTES;
  }

  /** Bytes for content in a file of this length. */
  public static int contentBytes(long fileBytes) {
    return (int) (fileBytes / SECTOR_BYTES) * CONTENT_BYTES;
  }

  /** The position in the file of an offset. */
  public static int position(int offset) {
    return offset / CONTENT_BYTES * SECTOR_BYTES + offset % CONTENT_BYTES;
  }

  /** The offset of a position; for a position within a stamp, that of the next sector. */
  public static int offset(int position) {
    return position / SECTOR_BYTES * CONTENT_BYTES
        + Math.min(position % SECTOR_BYTES, CONTENT_BYTES);
  }

  /**
   * Turns the content at the start of a buffer into sectors, in the same buffer.
   *
   * @param offset offset of the first sector
   * @param contentBytes length of the content, a multiple of {@link #CONTENT_BYTES}
   * @return the same buffer, ready to be written to the file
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
   * Writes the stamps into a buffer of sectors for a position of the file, and changes nothing
   * else.
   */
  public void fill(ByteBuffer sectors, int position) {
    for (int at = 0; at + SECTOR_BYTES <= sectors.limit(); at += SECTOR_BYTES) {
      sectors.putLong(at + CONTENT_BYTES, stamp((position + at) / SECTOR_BYTES));
    }
  }

  /**
   * Removes the stamps from a buffer of sectors; an incomplete last sector is left out.
   *
   * @return the stamps
   */
  public static long[] takeStamps(ByteBuffer sectors) {
    long[] stamps = new long[sectors.limit() / SECTOR_BYTES];
    for (int i = 0; i < stamps.length; i++) {
      stamps[i] = sectors.getLong(i * SECTOR_BYTES + CONTENT_BYTES);
      sectors.put(i * CONTENT_BYTES, sectors, i * SECTOR_BYTES, CONTENT_BYTES);
    }
    sectors.position(0).limit(stamps.length * CONTENT_BYTES);
    return stamps;
  }

  /**
   * Reads sectors, beginning with the one that contains an offset, until the buffer is full, and
   * removes the stamps.
   *
   * @return the offset of the first byte in the buffer
   */
  public static int read(Disk.File file, int offset, ByteBuffer into) throws IOException {
    int sector = offset / CONTENT_BYTES;
    file.read((long) sector * SECTOR_BYTES, into.clear());
    takeStamps(into.flip());
    return sector * CONTENT_BYTES;
  }

  /** Whether a sector was written for this segment. */
  public boolean isReached(long stamp, int sector) {
    return stamp == stamp(sector);
  }

  /** Whether a sector was last written for an older segment, or never. */
  public boolean isUnreached(long stamp, int sector) {
    long number = unmixed(stamp) ^ place(sector);
    return number >= 0 && number < segmentId;
  }

  private long stamp(int sector) {
    return mixed(segmentId ^ place(sector));
  }

  private long place(int sector) {
    return mixed(owner + sector);
  }

  /** Stafford's mix 13 (the finaliser of SplitMix64). */
  private static long mixed(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  /** The inverse of {@link #mixed}. */
  private static long unmixed(long value) {
    long z = (value ^ (value >>> 31) ^ (value >>> 62)) * 0x319642b2d24d8ec3L;
    z = (z ^ (z >>> 27) ^ (z >>> 54)) * 0x96de1b173f119089L;
    return z ^ (z >>> 30) ^ (z >>> 60);
  }
}
