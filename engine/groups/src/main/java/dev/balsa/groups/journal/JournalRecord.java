package dev.balsa.groups.journal;

import dev.balsa.core.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the {@link Journal}, which describes one write to a group's segment.
 *
 * @param group the group ID
 * @param segmentId the segment ID
 * @param position the file offset, in bytes
 * @param part the zero-based index of this write within its sync
 * @param parts the number of writes in that sync
 * @param bytes the data written
 */
record JournalRecord(int group, long segmentId, int position, int part, int parts, Bytes bytes) {
  /*
   * Layout, big-endian: 0 group, 4 segment, 12 position, 16 part, 20 parts, 24 bytes.
   */
  static final int HEAD_BYTES = 24;

  /** Encodes a write, with its bytes from a buffer; {@link #numbered} adds part and parts. */
  static byte[] payload(int group, long segmentId, int position, ByteBuffer from, int length) {
    byte[] payload = new byte[HEAD_BYTES + length];
    from.get(payload, HEAD_BYTES, length);
    ByteBuffer.wrap(payload).putInt(group).putLong(segmentId).putInt(position);
    return payload;
  }

  /** Adds part and parts to an encoded write. */
  static Bytes numbered(byte[] payload, int part, int parts) {
    ByteBuffer.wrap(payload).putInt(16, part).putInt(20, parts);
    return Bytes.wrap(payload);
  }

  /** Decodes an entry's payload, or returns null if it does not describe a possible write. */
  static @Nullable JournalRecord decode(Bytes payload) {
    if (payload.length() < HEAD_BYTES) {
      return null;
    }
    ByteBuffer head = buffer(payload);
    JournalRecord record =
        new JournalRecord(
            head.getInt(),
            head.getLong(),
            head.getInt(),
            head.getInt(),
            head.getInt(),
            payload.slice(HEAD_BYTES, payload.length()));
    boolean hasPlace = record.group >= 0 && record.segmentId > 0 && record.position >= 0;
    return hasPlace && record.part >= 0 && record.part < record.parts ? record : null;
  }

  ByteBuffer buffer() {
    return buffer(bytes);
  }

  private static ByteBuffer buffer(Bytes bytes) {
    return ByteBuffer.wrap(bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
  }
}
