package dev.balsa.log.segments;

import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The frame around the records of one write. Each batch starts at a sector boundary, so a synced
 * sector is never rewritten.
 *
 * @param offset the sector-aligned offset of the frame
 * @param sequence the sequence number of the batch, starting at 1
 * @param recordsBytes the length of the records that follow the header
 * @param syncedBytes the durable length of the segment when the batch was written (the sync mark of
 *     rule D2)
 * @param previous the checksum of the last record before the batch
 */
public record BatchFrame(
    int offset, long sequence, int recordsBytes, int syncedBytes, int previous) {
  /*
   * Layout, big-endian: 0 checksum of the other 28 bytes, 4 magic, 8 sequence, 16 offset in
   * sectors, 20 recordsBytes, 24 syncedBytes in sectors, 28 previous. The offset detects
   * misdirected writes. The padding between the last record and the end of its sector is ignored.
   */
  public static final int HEAD_BYTES = 32;

  private static final int MAGIC = 0x42_41_54_43;

  /** Returns the space occupied by a batch whose records have the given length. */
  static int spaceBytes(int recordsBytes) {
    return Sectors.next(HEAD_BYTES + recordsBytes);
  }

  /** Writes the header at the start of the buffer without changing its position. */
  public void encodeHead(ByteBuffer into, Checksum checksum) {
    into.putInt(4, MAGIC).putLong(8, sequence).putInt(16, offset / Sectors.CONTENT_BYTES);
    into.putInt(20, recordsBytes)
        .putInt(24, syncedBytes / Sectors.CONTENT_BYTES)
        .putInt(28, previous);
    into.putInt(0, checksum.of(into, Integer.BYTES, HEAD_BYTES));
  }

  /** Returns the frame at the given offset, or null if there is no valid header there. */
  public static @Nullable BatchFrame decode(ByteBuffer file, int offset, Checksum checksum) {
    return decode(file, offset, offset, file.limit(), checksum);
  }

  /**
   * Like {@link #decode(ByteBuffer, int, Checksum)}, but the buffer need only contain the header.
   *
   * @param at the position of the header in the buffer
   * @param offset the offset of the header in the segment
   * @param contentBytes the length of the segment's content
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

  int recordsStart() {
    return offset + HEAD_BYTES;
  }

  /** Returns the offset just past the last record. */
  public int recordsEnd() {
    return recordsStart() + recordsBytes;
  }

  /** Returns the offset of the next batch. */
  public int end() {
    return Sectors.next(recordsEnd());
  }
}
