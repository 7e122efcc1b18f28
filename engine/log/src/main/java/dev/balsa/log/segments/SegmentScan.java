package dev.balsa.log.segments;

import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one segment and classifies its end as open, torn, sealed, or corrupt. Not
 * thread-safe.
 */
public final class SegmentScan {
  /*
   * Rule D2. A sector with a valid stamp of a lower segment was never written for this one. A write
   * interrupted by a crash leaves some of its sectors unchanged; if only the process crashed, the
   * sector in which the write stopped keeps its old stamp. An invalid batch is torn, and is
   * truncated, if it has such a sector and no later batch records it as synced. Any other error is
   * corruption, and the log is rejected. Checksums are checked first; stamps only classify a
   * mismatch. Limitation: a synced batch at the very end of the log appears torn if the disk lost
   * one of its sectors and returns the old content.
   */

  /** Receives the records in order. */
  public interface Visitor {
    /** Returns why a record cannot follow the preceding ones, or null if it can. */
    @Nullable String accept(LogRecord record, ByteBuffer file);
  }

  /** The end of a segment. */
  public sealed interface End {
    /** Nothing was written after this offset. */
    record Open(int offset) implements End {}

    /**
     * The batch at this offset was partially written; its records up to {@code recordsEnd} are
     * valid.
     */
    record Torn(int offset, int recordsEnd) implements End {}

    /** The batch at this offset is the end mark, and segment {@code nextId} follows. */
    record Sealed(int offset, long nextId) implements End {}

    /** Durable data is corrupt at this offset. */
    record Corrupt(int offset, String reason) implements End {}
  }

  private final SegmentImage image;
  private final ByteBuffer file;
  private final Sectors sectors;
  private final Checksum checksum;

  private int chain;
  private long sequence;
  private int recordsEnd;

  /** Creates a scan for a file with a valid header. */
  public SegmentScan(SegmentHeader header, SegmentImage image) {
    this.image = image;
    this.file = image.content();
    this.sectors = new Sectors(header.owner(), header.id());
    this.checksum = new Checksum(header.owner(), header.id());
    this.chain = header.chain();
    this.sequence = header.sequence();
  }

  /** Returns the checksum of the last valid record. */
  int chain() {
    return chain;
  }

  /** Returns the sequence number that follows the last complete batch. */
  long sequence() {
    return sequence;
  }

  /** Reads all valid records. */
  public End run(Visitor visitor) {
    int offset = SegmentHeader.BYTES;
    while (offset < file.limit()) {
      BatchFrame frame = BatchFrame.decode(file, offset, checksum);
      if (frame == null) {
        return withoutFrame(offset);
      }
      if (frame.sequence() != sequence || frame.previous() != chain) {
        return new End.Corrupt(offset, "a batch does not continue the previous batch");
      }
      End end = batch(frame, visitor);
      if (end != null) {
        return end;
      }
      sequence++;
      offset = frame.end();
    }
    return new End.Open(offset);
  }

  private End withoutFrame(int offset) {
    if (image.isUnwritten(sectors, offset)) {
      boolean any = image.hasWritten(sectors, offset);
      return unlessSynced(offset, any ? new End.Torn(offset, offset) : new End.Open(offset));
    }
    return new End.Corrupt(offset, "a batch header does not match its checksum");
  }

  private @Nullable End batch(BatchFrame frame, Visitor visitor) {
    recordsEnd = frame.recordsStart();
    while (recordsEnd < frame.recordsEnd()) {
      LogRecord record = LogRecord.decode(file, recordsEnd, frame.recordsEnd(), checksum);
      if (record == null) {
        return tornOr(frame, recordsEnd, "a record does not match its checksum");
      }
      if (record.previous() != chain) {
        return new End.Corrupt(recordsEnd, "a record does not continue the previous record");
      }
      if (record.kind() == LogRecord.SEAL) {
        return new End.Sealed(frame.offset(), record.index());
      }
      String complaint = visitor.accept(record, file);
      if (complaint != null) {
        return new End.Corrupt(recordsEnd, complaint);
      }
      chain = record.checksum();
      recordsEnd = record.end();
    }
    return null;
  }

  private End tornOr(BatchFrame frame, int at, String reason) {
    return image.hasUnwritten(sectors, frame.offset(), frame.end())
        ? unlessSynced(frame.offset(), new End.Torn(frame.offset(), at))
        : new End.Corrupt(at, reason);
  }

  private End unlessSynced(int offset, End end) {
    return image.isRecordedAsSynced(checksum, offset)
        ? new End.Corrupt(offset, "the batch is incomplete, but a later batch records it as synced")
        : end;
  }
}
