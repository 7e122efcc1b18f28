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
 * A log record as read from a file.
 *
 * @param offset the offset of the record in the segment
 * @param checksum the record's checksum, which the next record repeats
 * @param previous the checksum of the preceding record
 * @param kind one of the kinds below, or an unrecognized value
 * @param entryKind the number of an {@link EntryKind}; {@link #KEEPS} or {@link #RESETS} in a start
 *     record
 * @param term the term of the entry, hard state, or start
 * @param index the index of the entry or start, the vote of the hard state, or the number of the
 *     next segment
 * @param payloadBytes the length of the payload that follows the header
 */
public record LogRecord(
    int offset,
    int checksum,
    int previous,
    int kind,
    int entryKind,
    long term,
    long index,
    int payloadBytes) {
  /*
   * Layout, big-endian: 0 checksum of the rest, 4 payload length, 8 previous, 12 kind (1 byte), 13
   * entry kind (1 byte), 14 zero (2 bytes), 16 term, 24 index, 32 payload. As rule D1
   * requires, the checksum also covers the owner and segment number (see Checksum) and, through
   * "previous", the preceding record.
   */
  public static final int HEAD_BYTES = 32;

  /** Term and vote (Figure 2, State: currentTerm and votedFor). */
  public static final int HARD_STATE = 1;

  /** An entry. It truncates any existing entries at or after its index. */
  public static final int ENTRY = 2;

  /** The end mark of a segment, indicating that the next segment exists. */
  public static final int SEAL = 3;

  /** Moves the start of the log past an entry that a snapshot covers (§7). */
  public static final int START = 4;

  /** The log contains the start entry, so later entries are retained. */
  static final int KEEPS = 0;

  /** The log does not contain the start entry, so it is emptied. */
  public static final int RESETS = 1;

  /** Writes a record at the buffer's position and returns its checksum. */
  public static int encode(
      ByteBuffer into,
      Checksum checksum,
      int previous,
      int kind,
      int entryKind,
      long term,
      long index,
      Bytes payload) {
    int start = into.position();
    into.putInt(0).putInt(payload.length()).putInt(previous);
    into.put((byte) kind).put((byte) entryKind).putShort((short) 0);
    into.putLong(term).putLong(index);
    into.put(payload.sharedArray(), payload.sharedOffset(), payload.length());
    int value = checksum.of(into, start + Integer.BYTES, into.position());
    into.putInt(start, value);
    return value;
  }

  /** Returns whether a header at the offset would have a known kind and its zero bytes. */
  static boolean isPlausible(ByteBuffer file, int offset) {
    int kind = file.get(offset + 12);
    return kind >= HARD_STATE && kind <= START && file.getShort(offset + 14) == 0;
  }

  /** Returns the record at the offset, or null if no valid record ends within the limit. */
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
   * Decodes a record header without verifying the checksum.
   *
   * @param at the position of the header in the buffer
   * @param offset the offset of the header in the segment
   */
  static LogRecord unchecked(ByteBuffer bytes, int at, int offset) {
    return new LogRecord(
        offset,
        bytes.getInt(at),
        bytes.getInt(at + 8),
        bytes.get(at + 12) & 0xff,
        bytes.get(at + 13) & 0xff,
        bytes.getLong(at + 16),
        bytes.getLong(at + 24),
        bytes.getInt(at + 4));
  }

  /** Returns the offset of the next record. */
  int end() {
    return offset + HEAD_BYTES + payloadBytes;
  }

  /** Copies the payload from the buffer that contains this record. */
  Bytes payload(ByteBuffer file) {
    byte[] payload = new byte[payloadBytes];
    file.get(offset + HEAD_BYTES, payload);
    return Bytes.wrap(payload);
  }

  /**
   * Returns the entry in this record, with a copy of its payload.
   *
   * @throws IllegalArgumentException if the entry kind is unknown
   */
  public Entry entry(ByteBuffer file) {
    return new Entry(index, term, EntryKind.of(entryKind), payload(file));
  }

  /** Returns the log start in this record. The index and term must be positive. */
  public LogId start() {
    return new LogId(index, term);
  }

  /** Returns the hard state in this record. */
  public HardState hardState() {
    return new HardState(term, index);
  }
}
