package dev.balsa.log.segments;

import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds every intact record of a corrupt segment, without relying on its header, its size or the
 * frames of its batches. The old contents of a recycled file are never returned, because a record's
 * checksum covers the segment's number (rule D1). Not thread-safe.
 */
public final class RecordScan {
  private final SegmentImage image;
  private final ByteBuffer file;
  private final Sectors sectors;
  private final Checksum checksum;

  /** The offset just past the last record that was found. */
  private int end = SegmentHeader.BYTES;

  /** Creates a scan of the segment with the number in the file's name. */
  public RecordScan(long owner, long id, SegmentImage image) {
    this.image = image;
    this.file = image.content();
    this.sectors = new Sectors(owner, id);
    this.checksum = new Checksum(owner, id);
  }

  /** Returns the ID of the data directory that wrote a segment, if one of its records shows it. */
  public static OptionalLong owner(long id, SegmentImage image) {
    for (int at = 0; at < image.content().limit(); at += Sectors.CONTENT_BYTES) {
      long owner = image.stampedOwner(id, at);
      // The next sector may have lost its own stamp, but not its records.
      if (new RecordScan(owner, id, image).find(at, at + 2 * Sectors.CONTENT_BYTES) != null) {
        return OptionalLong.of(owner);
      }
    }
    return OptionalLong.empty();
  }

  /** Returns the next intact record, or null if there is none. */
  public @Nullable LogRecord next() {
    return find(end, file.limit());
  }

  /** Returns the first intact record that begins in a range of offsets, or null. */
  private @Nullable LogRecord find(int from, int to) {
    for (int at = from; at < to && at <= file.limit() - LogRecord.HEAD_BYTES; at++) {
      LogRecord record =
          LogRecord.isPlausible(file, at)
              ? LogRecord.decode(file, at, file.limit(), checksum)
              : null;
      if (record != null) {
        end = record.end();
        return record;
      }
    }
    return null;
  }

  /** Returns whether it is certain that nothing was written after the last record found. */
  public boolean isAtEnd() {
    int next = Sectors.next(end);
    // Zeros that have replaced a further record in the same sector have also replaced its stamp.
    boolean isPadded =
        end == next
            || (file.slice(end, next - end).equals(ByteBuffer.allocate(next - end))
                && image.hasWritten(sectors, end));
    return isPadded
        && next < file.limit()
        && image.isUnwritten(sectors, next)
        && !image.hasWritten(sectors, next);
  }
}
