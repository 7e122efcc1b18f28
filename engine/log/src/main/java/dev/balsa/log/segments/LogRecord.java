package dev.balsa.log.segments;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One record of the log, as read from a file.
 *
 * @param offset offset of the record in the segment
 * @param checksum its checksum, which the next record repeats
 * @param previous checksum of the record before it
 * @param kind one of the kinds below, or a number that this version does not know
 * @param entryKind the number of an {@link EntryKind}; for a start {@link #KEEPS} or {@link
 *     #RESETS}
 * @param group the Raft group
 * @param term term of the entry, of the hard state or of the start
 * @param index index of the entry or of the start, vote of the hard state, or number of the next
 *     segment
 * @param payloadBytes length of the payload after the head
 */
public record LogRecord(
    int offset,
    int checksum,
    int previous,
    int kind,
    int entryKind,
    int group,
    long term,
    long index,
    int payloadBytes) {
  /*
   * Layout, big-endian: 0 checksum of all that follows, 4 payload length, 8 previous, 12 kind (1
   * byte), 13 entry kind (1 byte), 14 zero (2 bytes), 16 group, 20 term, 28 index, 36 payload. The
   * checksum also includes owner and segment number (see Checksum) and, through "previous", the
   * record before, as rule D1 demands.
   */
  public static final int HEAD_BYTES = 36;

  /** Term and vote (Figure 2, State: currentTerm and votedFor). */
  public static final int HARD_STATE = 1;

  /** An entry. If its index is not above the last one, the log is truncated there first. */
  public static final int ENTRY = 2;

  /** The last record of a segment: there is a next segment. */
  static final int SEAL = 3;

  /** A new start of the log, after an entry that a snapshot contains (§7). */
  public static final int START = 4;

  /** A start after an entry that the log has; later entries stay. */
  static final int KEEPS = 0;

  /** A start after an entry that the log does not have; the log is empty afterwards. */
  public static final int RESETS = 1;

  /** Writes a record at the buffer's position and returns its checksum. */
  public static int encode(
      ByteBuffer into,
      Checksum checksum,
      int previous,
      int kind,
      int entryKind,
      int group,
      long term,
      long index,
      Bytes payload) {
    int start = into.position();
    into.putInt(0).putInt(payload.length()).putInt(previous);
    into.put((byte) kind).put((byte) entryKind).putShort((short) 0);
    into.putInt(group).putLong(term).putLong(index);
    into.put(payload.sharedArray(), payload.sharedOffset(), payload.length());
    int value = checksum.of(into, start + Integer.BYTES, into.position());
    into.putInt(start, value);
    return value;
  }

  /** The record at an offset, or null if there is no valid one that ends before the limit. */
  public static @Nullable LogRecord decode(
      ByteBuffer file, int offset, int limit, Checksum checksum) {
    if (limit - offset < HEAD_BYTES) {
      return null;
    }
    int payloadBytes = file.getInt(offset + 4);
    if (payloadBytes < 0 || payloadBytes > limit - offset - HEAD_BYTES) {
      return null;
    }
    int value = file.getInt(offset);
    if (checksum.of(file, offset + Integer.BYTES, offset + HEAD_BYTES + payloadBytes) != value) {
      return null;
    }
    return unchecked(file, offset, offset);
  }

  /**
   * The head of a record, before its checksum is verified.
   *
   * @param at position of the head in the buffer
   * @param offset its offset in the segment
   */
  static LogRecord unchecked(ByteBuffer bytes, int at, int offset) {
    return new LogRecord(
        offset,
        bytes.getInt(at),
        bytes.getInt(at + 8),
        bytes.get(at + 12) & 0xff,
        bytes.get(at + 13) & 0xff,
        bytes.getInt(at + 16),
        bytes.getLong(at + 20),
        bytes.getLong(at + 28),
        bytes.getInt(at + 4));
  }

  /** The offset of the next record. */
  int end() {
    return offset + HEAD_BYTES + payloadBytes;
  }

  /** A copy of the payload, from the buffer with this record. */
  Bytes payload(ByteBuffer file) {
    byte[] payload = new byte[payloadBytes];
    file.get(offset + HEAD_BYTES, payload);
    return Bytes.wrap(payload);
  }

  /**
   * The entry in this record, with a copy of its payload.
   *
   * @throws IllegalArgumentException if this version does not know its kind
   */
  public Entry entry(ByteBuffer file) {
    return new Entry(index, term, EntryKind.of(entryKind), payload(file));
  }

  /** The start in this record; its numbers must be positive. */
  public LogId start() {
    return new LogId(index, term);
  }

  /** The hard state in this record. */
  public HardState hardState() {
    return new HardState(term, index);
  }
}
