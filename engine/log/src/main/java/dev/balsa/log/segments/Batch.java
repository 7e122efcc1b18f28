package dev.balsa.log.segments;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.LogId;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of one write, encoded, with their entries. For one thread. */
public final class Batch {
  /**
   * A new start of the log.
   *
   * @param resets whether the log is empty afterwards
   * @param entriesBefore number of entries of the batch before it
   */
  record Start(LogId start, boolean resets, int entriesBefore) {}

  private final @Nullable SegmentHeader opens;
  private final long segmentId;
  private final int offset;
  private final long sequence;
  private final int previous;
  private final ByteBuffer buffer;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Start> starts = new ArrayList<>(0);
  private int[] offsets = new int[16];
  private int recordsBytes;
  private int finishedBytes;

  /**
   * Creates an empty batch.
   *
   * @param opens header of a new segment that begins with this batch, or null to continue the open
   *     one
   * @param buffer for the encoded bytes; whole sectors, large enough for all records and the frame
   */
  Batch(
      @Nullable SegmentHeader opens,
      long segmentId,
      int offset,
      long sequence,
      int previous,
      ByteBuffer buffer) {
    this.opens = opens;
    this.segmentId = segmentId;
    this.offset = offset;
    this.sequence = sequence;
    this.previous = previous;
    this.buffer = buffer.clear().position(BatchFrame.HEAD_BYTES);
  }

  /** The header of the segment that begins with this batch, or null. */
  public @Nullable SegmentHeader opens() {
    return opens;
  }

  /** The number of its segment. */
  public long segmentId() {
    return segmentId;
  }

  /** The offset in its segment. */
  int offset() {
    return offset;
  }

  /** Number of the batch. */
  long sequence() {
    return sequence;
  }

  /** The offset after its end. */
  int end() {
    return offset + BatchFrame.spaceBytes(recordsBytes);
  }

  /** The length of all records so far. */
  int recordsBytes() {
    return recordsBytes;
  }

  /** The buffer, to be used again after the write. */
  public ByteBuffer buffer() {
    return buffer;
  }

  /** Whether there is room for a record with a payload of this length. */
  boolean hasRoom(int payloadBytes) {
    int end = buffer.position() + LogRecord.HEAD_BYTES + payloadBytes;
    return finishedBytes == 0 && end <= Sectors.contentBytes(buffer.capacity());
  }

  /** Encodes a record of another kind, and returns its checksum. */
  int add(Checksum checksum, int chain, int kind, int group, long term, long index) {
    return add(checksum, chain, kind, 0, group, term, index);
  }

  /** Encodes a start and returns its checksum. */
  int add(Checksum checksum, int chain, int group, LogId start, boolean resets) {
    starts.add(new Start(start, resets, entries.size()));
    int how = resets ? LogRecord.RESETS : LogRecord.KEEPS;
    return add(checksum, chain, LogRecord.START, how, group, start.term(), start.index());
  }

  private int add(
      Checksum checksum, int chain, int kind, int how, int group, long term, long index) {
    int value =
        LogRecord.encode(buffer, checksum, chain, kind, how, group, term, index, Bytes.EMPTY);
    recordsBytes = buffer.position() - BatchFrame.HEAD_BYTES;
    return value;
  }

  /** Encodes an entry and returns its checksum. */
  int add(Checksum checksum, int chain, int group, Entry entry) {
    if (entries.size() == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
    offsets[entries.size()] = offset + buffer.position();
    entries.add(entry);
    int value =
        LogRecord.encode(
            buffer,
            checksum,
            chain,
            LogRecord.ENTRY,
            entry.kind().number(),
            group,
            entry.term(),
            entry.index(),
            entry.payload());
    recordsBytes = buffer.position() - BatchFrame.HEAD_BYTES;
    return value;
  }

  /**
   * Completes the frame and returns the bytes to write; no more records can be added. A second call
   * returns the same bytes: when a full disk has written only a part, the write is repeated at the
   * same position, and a crash leaves the same result as with one write.
   */
  ByteBuffer finished(Checksum checksum, Sectors sectors, int syncedBytes) {
    if (finishedBytes == 0) {
      BatchFrame frame = new BatchFrame(offset, sequence, recordsBytes, syncedBytes, previous);
      frame.encodeHead(buffer, checksum);
      while (buffer.position() < frame.end() - offset) {
        buffer.put((byte) 0);
      }
      finishedBytes = sectors.stamp(buffer, offset, buffer.position()).limit();
    }
    return buffer.clear().limit(finishedBytes);
  }

  /** The entries of the batch. */
  List<Entry> entries() {
    return entries;
  }

  /** The new starts in the batch. */
  List<Start> starts() {
    return starts;
  }

  /** The offset of an entry's record in the segment, by the entry's number in the batch. */
  int offsetOf(int i) {
    return offsets[i];
  }
}
