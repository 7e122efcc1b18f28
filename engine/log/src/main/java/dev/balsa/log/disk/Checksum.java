package dev.balsa.log.disk;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A CRC32C seeded with the owner and the segment number, so that valid bytes from another file fail
 * verification (rule D1). Not thread-safe.
 */
public final class Checksum {
  private final CRC32C crc = new CRC32C();
  private final byte[] seed;

  public Checksum(long owner, long segmentId) {
    seed = ByteBuffer.allocate(2 * Long.BYTES).putLong(owner).putLong(segmentId).array();
  }

  /**
   * Returns the checksum of the bytes from {@code from} to {@code to}, leaving the buffer
   * unchanged.
   */
  public int of(ByteBuffer bytes, int from, int to) {
    begin();
    add(bytes, from, to);
    return value();
  }

  /** Starts an incremental checksum. */
  public void begin() {
    crc.reset();
    crc.update(seed, 0, seed.length);
  }

  /** Adds the bytes from {@code from} to {@code to}, leaving the buffer unchanged. */
  public void add(ByteBuffer bytes, int from, int to) {
    int position = bytes.position();
    int limit = bytes.limit();
    bytes.limit(to).position(from);
    crc.update(bytes);
    bytes.limit(limit).position(position);
  }

  /** Returns the checksum of the bytes added since {@link #begin}. */
  public int value() {
    return (int) crc.getValue();
  }
}
