package dev.balsa.log.segments;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unwritten tail of the log. Encodes appended entries into batches and assigns their segments
 * and offsets. Performs no I/O. Not thread-safe.
 */
final class AppendBuffer {
  private final LogSettings settings;
  private final Terms terms;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private final BatchBuffers buffers;
  private Checksum checksum;
  private HardState hardState;
  private long segmentId;
  private int segmentBytes;
  private int offset;
  private long sequence;
  private int chain;

  /**
   * Creates a buffer that continues after the recovered entries.
   *
   * @param segmentId the number of the open segment
   * @param segmentBytes the size of that segment
   * @param offset the offset of the next batch
   * @param sequence the sequence number of the next batch
   * @param chain the checksum of the last record
   */
  AppendBuffer(
      LogSettings settings,
      Terms terms,
      HardState hardState,
      long segmentId,
      int segmentBytes,
      int offset,
      long sequence,
      int chain) {
    this.settings = settings;
    this.terms = terms;
    this.buffers = new BatchBuffers(Math.max(settings.segmentBytes(), bufferBytes(0)));
    this.hardState = hardState;
    this.segmentId = segmentId;
    this.segmentBytes = segmentBytes;
    this.offset = offset;
    this.sequence = sequence;
    this.chain = chain;
    this.checksum = new Checksum(settings.owner(), segmentId);
  }

  /** Returns the index of the last appended entry. */
  public long lastIndex() {
    return terms.lastIndex();
  }

  /**
   * Returns the space left in the open segment after all pending batches, or 0 if they need a new
   * segment.
   */
  public int remainingBytes() {
    Batch last = batches.peekLast();
    for (Batch batch : batches) {
      if (batch.opens() != null) {
        return 0;
      }
    }
    return Math.max(0, usable() - (last == null ? offset : last.end()));
  }

  /** Makes the next batch start a new segment. No batch may be pending. */
  void endSegment() {
    offset = usable();
  }

  /** Returns the next batch to write, or null if there is none. */
  public @Nullable Batch first() {
    return batches.peekFirst();
  }

  /** Removes the first batch after it has been written. */
  public void removeFirst() {
    Batch batch = batches.removeFirst();
    if (batches.isEmpty()) {
      offset = batch.end();
    }
  }

  /** Recycles the buffer of a written batch. */
  public void recycle(ByteBuffer buffer) {
    buffers.recycle(buffer);
  }

  /**
   * Encodes the hard state, the new start, and the entries, in that order. The first two may be
   * null.
   *
   * @throws IllegalArgumentException if they are inconsistent with the log or too large; nothing is
   *     appended
   */
  public void append(@Nullable HardState newHardState, @Nullable LogId start, List<Entry> entries) {
    check(newHardState, start, entries);
    if (newHardState != null) {
      Batch batch = batchFor(0);
      chain =
          batch.add(
              checksum, chain, LogRecord.HARD_STATE, newHardState.term(), newHardState.votedFor());
      hardState = newHardState;
    }
    if (start != null) {
      begin(start);
    }
    for (Entry entry : entries) {
      Batch batch = batchFor(entry.payload().length());
      chain = batch.add(checksum, chain, entry);
      terms.add(entry.index(), entry.term());
    }
  }

  private void begin(LogId start) {
    boolean resets = !terms.contains(start);
    Batch batch = batchFor(0);
    chain = batch.add(checksum, chain, start, resets);
    if (resets) {
      terms.reset(start);
    } else {
      terms.discard(start);
    }
  }

  private void check(@Nullable HardState newHardState, @Nullable LogId start, List<Entry> entries) {
    String error = newHardState == null ? null : Replay.validate(hardState, newHardState);
    long termMax = newHardState == null ? hardState.term() : newHardState.term();
    if (error == null && start != null) {
      error = Replay.validate(terms.start(), start, termMax);
    }
    for (int i = 0; i < entries.size() && error == null; i++) {
      Entry entry = entries.get(i);
      if (entry.payload().length() > settings.recordBytesMax()) {
        error =
            "entry "
                + entry.index()
                + " has "
                + entry.payload().length()
                + " bytes, which exceeds the limit of "
                + settings.recordBytesMax();
      } else if (entry.term() > termMax) {
        error = Replay.newerThan(termMax, entry.index(), entry.term());
      } else if (i == 0) {
        error = validate(start, entry);
      } else {
        error = validate(entries.get(i - 1), entry);
      }
    }
    if (error != null) {
      throw new IllegalArgumentException("cannot append to the log: " + error);
    }
  }

  /**
   * Returns why an entry cannot follow the new start (or the log, if there is none), or null if it
   * can.
   */
  private @Nullable String validate(@Nullable LogId start, Entry entry) {
    if (start == null || (terms.contains(start) && entry.index() > start.index())) {
      return terms.validate(entry.index(), entry.term());
    }
    return entry.index() == start.index() + 1 && entry.term() >= start.term()
        ? null
        : "entry " + entry.index() + " of term " + entry.term() + " follows " + start;
  }

  private static @Nullable String validate(Entry before, Entry entry) {
    return entry.index() == before.index() + 1 && entry.term() >= before.term()
        ? null
        : "entry "
            + entry.index()
            + " of term "
            + entry.term()
            + " follows entry "
            + before.index()
            + " of term "
            + before.term();
  }

  private Batch batchFor(int payloadBytes) {
    int recordBytes = LogRecord.HEAD_BYTES + payloadBytes;
    Batch last = batches.peekLast();
    if (last != null) {
      if (last.hasCapacity(payloadBytes)
          && last.offset() + BatchFrame.spaceBytes(last.recordsBytes() + recordBytes) <= usable()) {
        return last;
      }
      offset = last.end();
    }
    SegmentHeader opens = null;
    if (offset + BatchFrame.spaceBytes(recordBytes) > usable()) {
      opens = nextSegment();
    }
    ByteBuffer buffer = buffers.take(bufferBytes(payloadBytes));
    Batch batch = new Batch(opens, segmentId, offset, sequence, chain, buffer);
    sequence++;
    batches.addLast(batch);
    return batch;
  }

  private SegmentHeader nextSegment() {
    segmentId++;
    segmentBytes = settings.segmentBytes();
    offset = SegmentHeader.BYTES;
    checksum = new Checksum(settings.owner(), segmentId);
    return new SegmentHeader(
        segmentId,
        settings.owner(),
        segmentBytes,
        terms.lastIndex() + 1,
        terms.lastTerm(),
        hardState,
        sequence,
        chain,
        terms.start());
  }

  /** The last sector is reserved for the end mark. */
  private int usable() {
    return Sectors.contentBytes(segmentBytes) - Sectors.CONTENT_BYTES;
  }

  private int bufferBytes(int payloadBytes) {
    int needed = Sectors.position(BatchFrame.spaceBytes(LogRecord.HEAD_BYTES + payloadBytes));
    return Math.max(Sectors.roundUp(settings.batchBytesMax()), needed);
  }
}
