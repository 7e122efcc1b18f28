package dev.balsa.log;

import dev.balsa.core.Check;

/**
 * The sizes and limits of a log. Existing files contain their own sizes, so every value except
 * {@code owner} and {@code group} may differ from one start to the next.
 *
 * @param segmentBytes size of a segment file, allocated when the file is made; 4 KiB to 1 GiB, a
 *     multiple of 512, standard 16 MiB
 * @param recordBytesMax largest payload of one entry; 1 byte to {@link #recordBytesMost}, standard
 *     8 MiB
 * @param batchBytesMax largest write to the disk, except that one record always fits; 512 bytes to
 *     64 MiB, standard 1 MiB
 * @param tailBytesMax memory for the newest entries until they are applied, so that the applier
 *     need not read the disk; after that a 32nd of it. Counted by {@link
 *     dev.balsa.core.Entry#sizeBytes()}; 0 to 4 GiB, standard 32 MiB
 * @param group the Raft group of the log; 0 or more
 * @param owner the number of the data directory; files with another number are refused
 * @param snapshotChunkBytes longest chunk of a snapshot with a checksum of its own; the average is
 *     an eighth of it; 512 bytes to 1 MiB, standard 64 KiB
 * @param snapshotFingerprintsMax chunks of a snapshot with a fingerprint. A chunk that a member
 *     already has, by its fingerprint, is not sent; the chunks after these always are. Each takes
 *     up to 44 bytes of memory while the snapshot is read; 0 to 4 Mi, standard 1 Mi, enough for
 *     some 8 GiB
 */
public record LogSettings(
    int segmentBytes,
    int recordBytesMax,
    int batchBytesMax,
    long tailBytesMax,
    int group,
    long owner,
    int snapshotChunkBytes,
    int snapshotFingerprintsMax) {
  /**
   * Space in a segment beside one payload: the header, the end mark, and the heads of a batch and
   * of a record.
   */
  private static final int ROOM_BYTES = 2 * Sectors.CONTENT_BYTES + 32 + 36;

  /** The longest segment file, in bytes. */
  public static final int SEGMENT_BYTES_MAX = 1 << 30;

  /** The shortest chunk of a snapshot, in bytes. */
  public static final int SNAPSHOT_CHUNK_BYTES_LEAST = 512;

  /** The longest chunk of a snapshot, in bytes. */
  public static final int SNAPSHOT_CHUNK_BYTES_MOST = 1 << 20;

  /** The standard length of a chunk, in bytes. */
  public static final int SNAPSHOT_CHUNK_BYTES_STANDARD = 64 << 10;

  /** The most fingerprints in a snapshot. */
  public static final int SNAPSHOT_FINGERPRINTS_MOST = 4 << 20;

  /** The standard number of chunks with a fingerprint. */
  public static final int SNAPSHOT_FINGERPRINTS_STANDARD = 1 << 20;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** Segments of 16 MiB, which are made in some ten milliseconds; payloads up to 8 MiB. */
  public static final LogSettings STANDARD =
      new LogSettings(16 * MIB, 8 * MIB, MIB, 32 * MIB, 0, 0);

  /**
   * Checks all ranges.
   *
   * @throws IllegalArgumentException naming the setting, its value and its range
   */
  public LogSettings {
    Check.range("segmentBytes", segmentBytes, 4 * KIB, SEGMENT_BYTES_MAX);
    if (segmentBytes % Sectors.SECTOR_BYTES != 0) {
      throw new IllegalArgumentException(
          "segmentBytes is " + segmentBytes + "; it must be a multiple of 512");
    }
    Check.range("recordBytesMax", recordBytesMax, 1, recordBytesMost(segmentBytes));
    Check.range("batchBytesMax", batchBytesMax, 512, 64 * MIB);
    Check.range("tailBytesMax", tailBytesMax, 0, 4 * GIB);
    Check.range("group", group, 0, Integer.MAX_VALUE);
    Check.range(
        "snapshotChunkBytes",
        snapshotChunkBytes,
        SNAPSHOT_CHUNK_BYTES_LEAST,
        SNAPSHOT_CHUNK_BYTES_MOST);
    Check.range("snapshotFingerprintsMax", snapshotFingerprintsMax, 0, SNAPSHOT_FINGERPRINTS_MOST);
  }

  /** Settings with the standard length and number of chunks. */
  public LogSettings(
      int segmentBytes,
      int recordBytesMax,
      int batchBytesMax,
      long tailBytesMax,
      int group,
      long owner) {
    this(
        segmentBytes,
        recordBytesMax,
        batchBytesMax,
        tailBytesMax,
        group,
        owner,
        SNAPSHOT_CHUNK_BYTES_STANDARD,
        SNAPSHOT_FINGERPRINTS_STANDARD);
  }

  /** The same settings with other sizes of segments and payloads. */
  public LogSettings withSizes(int newSegmentBytes, int newRecordBytesMax) {
    return new LogSettings(
        newSegmentBytes,
        newRecordBytesMax,
        batchBytesMax,
        tailBytesMax,
        group,
        owner,
        snapshotChunkBytes,
        snapshotFingerprintsMax);
  }

  /** The same settings with other limits for a write and for the entries in memory. */
  public LogSettings withMemory(int newBatchBytesMax, long newTailBytesMax) {
    return new LogSettings(
        segmentBytes,
        recordBytesMax,
        newBatchBytesMax,
        newTailBytesMax,
        group,
        owner,
        snapshotChunkBytes,
        snapshotFingerprintsMax);
  }

  /** The same settings for another data directory. */
  public LogSettings withOwner(long newOwner) {
    return new LogSettings(
        segmentBytes,
        recordBytesMax,
        batchBytesMax,
        tailBytesMax,
        group,
        newOwner,
        snapshotChunkBytes,
        snapshotFingerprintsMax);
  }

  /** The same settings for another group. */
  public LogSettings withGroup(int newGroup) {
    return new LogSettings(
        segmentBytes,
        recordBytesMax,
        batchBytesMax,
        tailBytesMax,
        newGroup,
        owner,
        snapshotChunkBytes,
        snapshotFingerprintsMax);
  }

  /** The same settings with another length of chunks. */
  public LogSettings withSnapshotChunkBytes(int newSnapshotChunkBytes) {
    return new LogSettings(
        segmentBytes,
        recordBytesMax,
        batchBytesMax,
        tailBytesMax,
        group,
        owner,
        newSnapshotChunkBytes,
        snapshotFingerprintsMax);
  }

  /** The same settings with another number of chunks with a fingerprint. */
  public LogSettings withSnapshotFingerprintsMax(int newSnapshotFingerprintsMax) {
    return new LogSettings(
        segmentBytes,
        recordBytesMax,
        batchBytesMax,
        tailBytesMax,
        group,
        owner,
        snapshotChunkBytes,
        newSnapshotFingerprintsMax);
  }

  /** The largest payload that fits into a segment of this length, in bytes. */
  public static int recordBytesMost(int segmentBytes) {
    return Sectors.contentBytes(segmentBytes) - ROOM_BYTES;
  }

  /** The shortest segment into which a payload of this length fits, in bytes. */
  public static int segmentBytesLeast(int recordBytesMax) {
    return Math.max(4 * KIB, Sectors.position(Sectors.next(recordBytesMax + ROOM_BYTES)));
  }
}
