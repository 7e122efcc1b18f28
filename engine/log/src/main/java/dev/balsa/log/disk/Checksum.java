package dev.balsa.log.disk;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * CRC32C over a part of a buffer. It begins with the owner and the number of the segment, so that
 * valid bytes from another file do not match (rule D1). For one thread.
 */
public final class Checksum {
  private final CRC32C crc = new CRC32C();
  private final byte[] seed;

  public Checksum(long owner, long segmentId) {
    seed = ByteBuffer.allocate(2 * Long.BYTES).putLong(owner).putLong(segmentId).array();
  }

  /** The checksum of the bytes from {@code from} to {@code to}. Does not change the buffer. */
  public int of(ByteBuffer bytes, int from, int to) {
    begin();
    add(bytes, from, to);
    return value();
  }

  /** Begins a checksum of bytes that come in parts. */
  public void begin() {
    crc.reset();
    crc.update(seed, 0, seed.length);
  }

  /** Adds the bytes from {@code from} to {@code to}. Does not change the buffer. */
  public void add(ByteBuffer bytes, int from, int to) {
    int position = bytes.position();
    int limit = bytes.limit();
    bytes.limit(to).position(from);
    crc.update(bytes);
    bytes.limit(limit).position(position);
  }

  /** The checksum of all bytes since {@link #begin}. */
  public int value() {
    return (int) crc.getValue();
  }
}
