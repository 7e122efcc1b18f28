package dev.balsa.log.snapshots;

import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The trailer of a snapshot file.
 *
 * @param contentBytes the total content length
 * @param chunks the number of chunks
 * @param wholeChecksum the CRC32C of the entire content
 */
record SnapshotTrailer(long contentBytes, long chunks, int wholeChecksum) {
  /*
   * Layout, big-endian: 0 checksum of the rest, 4 magic, 8 contentBytes, 16 chunks, 24
   * wholeChecksum.
   */
  static final int BYTES = 28;

  private static final int MAGIC = 0x454e4421;

  ByteBuffer encode(Checksum checksum) {
    ByteBuffer end = ByteBuffer.allocate(BYTES);
    end.putInt(4, MAGIC).putLong(8, contentBytes).putLong(16, chunks);
    end.putInt(24, wholeChecksum);
    return end.putInt(0, checksum.of(end, Integer.BYTES, BYTES));
  }

  /** Decodes the trailer, or returns null if it is invalid. */
  static @Nullable SnapshotTrailer decode(ByteBuffer end, Checksum checksum) {
    boolean written =
        end.limit() == BYTES
            && end.getInt(0) == checksum.of(end, Integer.BYTES, BYTES)
            && end.getInt(4) == MAGIC;
    return written ? new SnapshotTrailer(end.getLong(8), end.getLong(16), end.getInt(24)) : null;
  }
}
