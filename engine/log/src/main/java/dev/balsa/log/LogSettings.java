package dev.balsa.log;

import dev.balsa.core.Check;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The sizes and limits of a log. Existing files record their own sizes, so every value except
 * {@code owner} may change between restarts.
 *
 * @param segmentBytes the preallocated size of a segment file; a multiple of 512 from 4 KiB to 1
 *     GiB; the default is 16 MiB. Also limits the write buffers that are kept for reuse
 * @param recordBytesMax the maximum payload size of an entry; 1 byte to {@link #recordBytesLimit};
 *     the default is 8 MiB
 * @param batchBytesMax the maximum size of a disk write, which a single record may exceed; 512
 *     bytes to 64 MiB; the default is 1 MiB
 * @param tailBytesMax the size of the cache of unapplied entries, which saves the applier from
 *     reading the disk; applied entries may use 1/32 of it. Measured by {@link
 *     dev.balsa.core.Entry#sizeBytes()}; 0 to 4 GiB; the default is 32 MiB
 * @param owner the ID of the data directory; files with a different ID are rejected
 * @param snapshotChunkBytes the maximum size of a checksummed snapshot chunk; 512 bytes to 1 MiB;
 *     the default is 64 KiB
 */
@RecordBuilder
public record LogSettings(
    int segmentBytes,
    int recordBytesMax,
    int batchBytesMax,
    long tailBytesMax,
    long owner,
    int snapshotChunkBytes)
    implements LogSettingsBuilder.With {
  /**
   * Overhead of a segment with one payload: the segment header, end mark, batch header, and record
   * header.
   */
  private static final int OVERHEAD_BYTES = 2 * Sectors.CONTENT_BYTES + 32 + 32;

  /** Maximum size of a segment file, in bytes. */
  public static final int SEGMENT_BYTES_MAX = 1 << 30;

  /** Minimum value of {@code snapshotChunkBytes}. */
  public static final int SNAPSHOT_CHUNK_BYTES_MIN = 512;

  /** Maximum value of {@code snapshotChunkBytes}. */
  public static final int SNAPSHOT_CHUNK_BYTES_MAX = 1 << 20;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /**
   * The defaults: 16 MiB segments, which take about 10 ms to create, and payloads of up to 8 MiB.
   */
  public static final LogSettings DEFAULT =
      new LogSettings(
          /* segmentBytes= */ 16 * MIB,
          /* recordBytesMax= */ 8 * MIB,
          /* batchBytesMax= */ MIB,
          /* tailBytesMax= */ 32 * MIB,
          /* owner= */ 0,
          /* snapshotChunkBytes= */ 64 * KIB);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public LogSettings {
    Check.range("segmentBytes", segmentBytes, 4 * KIB, SEGMENT_BYTES_MAX);
    if (segmentBytes % Sectors.SECTOR_BYTES != 0) {
      throw new IllegalArgumentException(
          "segmentBytes is " + segmentBytes + "; it must be a multiple of 512");
    }
    Check.range("recordBytesMax", recordBytesMax, 1, recordBytesLimit(segmentBytes));
    Check.range("batchBytesMax", batchBytesMax, 512, 64 * MIB);
    Check.range("tailBytesMax", tailBytesMax, 0, 4 * GIB);
    Check.range(
        "snapshotChunkBytes",
        snapshotChunkBytes,
        SNAPSHOT_CHUNK_BYTES_MIN,
        SNAPSHOT_CHUNK_BYTES_MAX);
  }

  /** Returns a copy with the given segment size and maximum payload size. */
  public LogSettings withSizes(int newSegmentBytes, int newRecordBytesMax) {
    return with().segmentBytes(newSegmentBytes).recordBytesMax(newRecordBytesMax).build();
  }

  /** Returns the size of the largest payload that fits in a segment of the given size. */
  public static int recordBytesLimit(int segmentBytes) {
    return Sectors.contentBytes(segmentBytes) - OVERHEAD_BYTES;
  }

  /** Returns the size of the smallest segment that can hold a payload of the given size. */
  public static int segmentBytesMin(int recordBytesMax) {
    return Math.max(4 * KIB, Sectors.position(Sectors.next(recordBytesMax + OVERHEAD_BYTES)));
  }
}
