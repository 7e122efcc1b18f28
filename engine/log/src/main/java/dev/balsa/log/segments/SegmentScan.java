package dev.balsa.log.segments;

import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one segment and decides how it ends: open, torn, sealed or damaged. For one
 * thread.
 */
public final class SegmentScan {
  /*
   * Rule D2. A sector with a valid stamp of a lower segment was never written for this one. A
   * write that a crash interrupts leaves some of its sectors unchanged; and if only the process
   * died, the sector in which the write stopped has its old stamp.
   *
   * An invalid batch is torn if it has such a sector and no later batch says that it was synced.
   * Then it is cut off. Any other error is rot, and the log is refused. The checksums decide
   * first; the stamps only explain a wrong checksum. Limit: a synced batch at the very end of the
   * log looks torn if the disk lost one of its sectors and shows the old content.
   */

  /** Receives the records in order. */
  public interface Visitor {
    /** Returns why a record cannot follow the ones before, or null if it can. */
    @Nullable String accept(LogRecord record, ByteBuffer file);
  }

  /** The end of a segment. */
  public sealed interface End {
    /** There are no writes after this offset. */
    record Open(int offset) implements End {}

    /**
     * The batch at this offset was only partly written; its records up to {@code recordsEnd} are
     * valid.
     */
    record Torn(int offset, int recordsEnd) implements End {}

    /** The segment with this number follows; the end mark is the batch at this offset. */
    record Sealed(int offset, long nextId) implements End {}

    /** Durable data has changed here. */
    record Damaged(int offset, String why) implements End {}
  }

  private final SegmentHeader header;
  private final SegmentImage image;
  private final ByteBuffer file;
  private final Sectors sectors;
  private final Checksum checksum;

  private int chain;
  private long sequence;
  private int recordsEnd;

  /** Creates a scan for a file with a valid header. */
  public SegmentScan(SegmentHeader header, SegmentImage image) {
    this.header = header;
    this.image = image;
    this.file = image.content();
    this.sectors = new Sectors(header.owner(), header.id());
    this.checksum = new Checksum(header.owner(), header.id());
    this.chain = header.chain();
    this.sequence = header.sequence();
  }

  /** The checksum of the last valid record. */
  int chain() {
    return chain;
  }

  /** The number of the batch after the last complete one. */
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
        return new End.Damaged(offset, "a batch does not continue the one before it");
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

  /**
   * The next batch with a valid head at or after an offset, to continue after damage; null if there
   * is none.
   */
  public @Nullable BatchFrame next(int offset) {
    for (int sector = offset; sector < file.limit(); sector += Sectors.CONTENT_BYTES) {
      BatchFrame frame = BatchFrame.decode(file, sector, checksum);
      if (frame != null) {
        return frame;
      }
    }
    return null;
  }

  /** Continues after damage, at a batch that {@link #next} found. */
  public End resume(BatchFrame frame, Visitor visitor) {
    chain = frame.previous();
    sequence = frame.sequence();
    End end = batch(frame, visitor);
    sequence++;
    return end == null ? new End.Open(frame.end()) : end;
  }

  private End withoutFrame(int offset) {
    if (image.isUnreached(sectors, offset)) {
      boolean any = image.hasReached(sectors, offset);
      return unlessSynced(offset, any ? new End.Torn(offset, offset) : new End.Open(offset));
    }
    return new End.Damaged(offset, "the head of a batch does not match its checksum");
  }

  private @Nullable End batch(BatchFrame frame, Visitor visitor) {
    recordsEnd = frame.recordsStart();
    while (recordsEnd < frame.recordsEnd()) {
      LogRecord record = LogRecord.decode(file, recordsEnd, frame.recordsEnd(), checksum);
      if (record == null) {
        return tornOr(frame, recordsEnd, "a record does not match its checksum");
      }
      if (record.previous() != chain) {
        return new End.Damaged(recordsEnd, "a record does not continue the one before it");
      }
      if (record.group() != header.group()) {
        return new End.Damaged(
            recordsEnd, "a record belongs to group " + record.group() + ", not " + header.group());
      }
      if (record.kind() == LogRecord.SEAL) {
        return new End.Sealed(frame.offset(), record.index());
      }
      String complaint = visitor.accept(record, file);
      if (complaint != null) {
        return new End.Damaged(recordsEnd, complaint);
      }
      chain = record.checksum();
      recordsEnd = record.end();
    }
    return null;
  }

  private End tornOr(BatchFrame frame, int at, String why) {
    return image.hasUnreached(sectors, frame.offset(), frame.end())
        ? unlessSynced(frame.offset(), new End.Torn(frame.offset(), at))
        : new End.Damaged(at, why);
  }

  private End unlessSynced(int offset, End end) {
    for (BatchFrame later = next(offset + Sectors.CONTENT_BYTES);
        later != null;
        later = next(later.offset() + Sectors.CONTENT_BYTES)) {
      if (later.syncedBytes() > offset) {
        return new End.Damaged(
            offset, "nothing whole is here, but a later batch says that this part was synced");
      }
    }
    return end;
  }
}
