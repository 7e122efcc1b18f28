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

/** The encoded records of one disk write, along with their entries. Not thread-safe. */
public final class Batch {
  /**
   * A move of the log's start.
   *
   * @param resets whether it empties the log
   * @param entriesBefore the number of preceding entries in the batch
   */
  record Start(LogId start, boolean resets, int entriesBefore) {}

  private final @Nullable SegmentHeader opens;
  private final long segmentId;
  private final int offset;
  private final long sequence;
  private final int previous;
  private final ByteBuffer buffer;
  private final int capacityBytes;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Start> starts = new ArrayList<>(0);
  private int[] offsets = new int[16];
  private int recordsBytes;
  private int finishedBytes;

  /**
   * Creates an empty batch.
   *
   * @param opens the header of the segment that this batch starts, or null to continue the open
   *     segment
   * @param buffer the encoding buffer; its limit is a whole number of sectors, large enough for the
   *     frame and all records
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
    this.capacityBytes = Sectors.contentBytes(buffer.limit());
    this.buffer = buffer.position(BatchFrame.HEAD_BYTES);
  }

  /** Returns the header of the segment that this batch starts, or null. */
  public @Nullable SegmentHeader opens() {
    return opens;
  }

  /** Returns the number of the segment that contains this batch. */
  public long segmentId() {
    return segmentId;
  }

  int offset() {
    return offset;
  }

  /** Returns the offset just past this batch. */
  int end() {
    return offset + BatchFrame.spaceBytes(recordsBytes);
  }

  int recordsBytes() {
    return recordsBytes;
  }

  /** Returns the buffer, which can be reused after the write. */
  public ByteBuffer buffer() {
    return buffer;
  }

  /** Returns whether a record with the given payload size fits. */
  boolean hasCapacity(int payloadBytes) {
    int end = buffer.position() + LogRecord.HEAD_BYTES + payloadBytes;
    return finishedBytes == 0 && end <= capacityBytes;
  }

  /** Encodes a record without a payload and returns its checksum. */
  int add(Checksum checksum, int chain, int kind, long term, long index) {
    return add(checksum, chain, kind, 0, term, index);
  }

  /** Encodes a start record and returns its checksum. */
  int add(Checksum checksum, int chain, LogId start, boolean resets) {
    starts.add(new Start(start, resets, entries.size()));
    int how = resets ? LogRecord.RESETS : LogRecord.KEEPS;
    return add(checksum, chain, LogRecord.START, how, start.term(), start.index());
  }

  private int add(Checksum checksum, int chain, int kind, int how, long term, long index) {
    int value = LogRecord.encode(buffer, checksum, chain, kind, how, term, index, Bytes.EMPTY);
    recordsBytes = buffer.position() - BatchFrame.HEAD_BYTES;
    return value;
  }

  /** Encodes an entry and returns its checksum. */
  int add(Checksum checksum, int chain, Entry entry) {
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
            entry.term(),
            entry.index(),
            entry.payload());
    recordsBytes = buffer.position() - BatchFrame.HEAD_BYTES;
    return value;
  }

  /**
   * Completes the frame and returns the bytes to write. No records can be added afterward. Repeated
   * calls return the same bytes, so a partial write to a full disk can be retried at the same
   * position with the same crash behavior as a single write.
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

  List<Entry> entries() {
    return entries;
  }

  List<Start> starts() {
    return starts;
  }

  /** Returns the segment offset of the record for the batch's i-th entry. */
  int offsetOf(int i) {
    return offsets[i];
  }
}
