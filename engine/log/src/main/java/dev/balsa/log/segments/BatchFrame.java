package dev.balsa.log.segments;

import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The frame around the records of one write. A batch begins at a new sector, so that a synced
 * sector is never written again.
 *
 * @param offset offset of the frame, at a sector
 * @param sequence number of the batch in the log, from 1
 * @param recordsBytes length of the records after the head
 * @param syncedBytes length of the durable part of this segment when the batch was written: the
 *     sync mark of rule D2
 * @param previous checksum of the last record before the batch
 */
public record BatchFrame(
    int offset, long sequence, int recordsBytes, int syncedBytes, int previous) {
  /*
   * Layout, big-endian: 0 checksum of the other 28 bytes, 4 magic, 8 sequence, 16 offset in
   * sectors, 20 recordsBytes, 24 syncedBytes in sectors, 28 previous. The offset detects a sector
   * that was written to the wrong place. The bytes after the records, up to the end of their last
   * sector, are ignored.
   */
  public static final int HEAD_BYTES = 32;

  private static final int MAGIC = 0x42_41_54_43;

  /** Bytes of a segment that a batch with this length of records takes. */
  public static int spaceBytes(int recordsBytes) {
    return Sectors.next(HEAD_BYTES + recordsBytes);
  }

  /** Writes the head at the start of a buffer. Does not move its position. */
  public void encodeHead(ByteBuffer into, Checksum checksum) {
    into.putInt(4, MAGIC).putLong(8, sequence).putInt(16, offset / Sectors.CONTENT_BYTES);
    into.putInt(20, recordsBytes)
        .putInt(24, syncedBytes / Sectors.CONTENT_BYTES)
        .putInt(28, previous);
    into.putInt(0, checksum.of(into, Integer.BYTES, HEAD_BYTES));
  }

  /** The frame at an offset of the file, or null if there is no valid head for this offset. */
  public static @Nullable BatchFrame decode(ByteBuffer file, int offset, Checksum checksum) {
    return decode(file, offset, offset, file.limit(), checksum);
  }

  /**
   * As {@link #decode(ByteBuffer, int, Checksum)}, from a buffer with at least the head.
   *
   * @param at position of the head in the buffer
   * @param offset its offset in the segment
   * @param contentBytes length of the segment's content
   */
  public static @Nullable BatchFrame decode(
      ByteBuffer bytes, int at, int offset, long contentBytes, Checksum checksum) {
    if (bytes.limit() - at < HEAD_BYTES || bytes.getInt(at + 4) != MAGIC) {
      return null;
    }
    int recordsBytes = bytes.getInt(at + 20);
    boolean fits = recordsBytes >= 0 && recordsBytes <= contentBytes - offset - HEAD_BYTES;
    boolean here = bytes.getInt(at + 16) == offset / Sectors.CONTENT_BYTES;
    if (!fits
        || !here
        || bytes.getInt(at) != checksum.of(bytes, at + Integer.BYTES, at + HEAD_BYTES)) {
      return null;
    }
    return new BatchFrame(
        offset,
        bytes.getLong(at + 8),
        recordsBytes,
        bytes.getInt(at + 24) * Sectors.CONTENT_BYTES,
        bytes.getInt(at + 28));
  }

  /** The offset of the first record. */
  int recordsStart() {
    return offset + HEAD_BYTES;
  }

  /** The offset after the last record. */
  public int recordsEnd() {
    return recordsStart() + recordsBytes;
  }

  /** The offset of the next batch. */
  public int end() {
    return Sectors.next(recordsEnd());
  }
}
