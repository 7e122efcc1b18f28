package dev.balsa.log.segments;

import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The first sector of a segment. It records the log state at that point, which is verified against
 * the previous segment.
 *
 * @param id the segment number; consecutive, starting at 1
 * @param owner the ID of the data directory that wrote the segment
 * @param segmentBytes the size of the file
 * @param firstIndex the log's last index plus one when the segment was started
 * @param lastTerm the term of the last entry at that time, or 0 if there was none
 * @param hardState the term and vote at that time
 * @param sequence the sequence number of the segment's first batch
 * @param chain the checksum of the last record before the segment
 * @param start the start of the log at that time; if the log was empty, it shows that earlier
 *     segments are obsolete
 */
public record SegmentHeader(
    long id,
    long owner,
    int segmentBytes,
    long firstIndex,
    long lastTerm,
    HardState hardState,
    long sequence,
    int chain,
    LogId start) {
  /*
   * Layout, big-endian: 0 "BALSALOG", 8 checksum of the rest of the sector, 12 version, 16 id, 24
   * owner, 32 segmentBytes, 36 firstIndex, 44 lastTerm, 52 term, 60 vote, 68 sequence, 76
   * chain, 80 start index, 88 start term, 96 zeros, then the stamp. The checksum is not seeded
   * with the owner, so that errors can identify a file from another directory. It treats the stamp
   * as zeros, because the stamp is added afterward.
   */
  public static final int BYTES = Sectors.CONTENT_BYTES;

  /** The first 8 bytes of a segment, in every format version. */
  public static final long MAGIC = 0x42414c53414c4f47L;

  /** The format version that this release reads and writes. */
  public static final int VERSION = 4;

  private static final String SUFFIX = ".segment";
  private static final String NEW = ".new";
  private static final String SPARE = ".spare";

  /** Returns the file name of a segment. */
  public static String fileName(long id) {
    String digits = Long.toString(id);
    return "0".repeat(Math.max(0, 10 - digits.length())) + digits + SUFFIX;
  }

  /** Returns the temporary file name of an incomplete segment. */
  public static String newFileName(long id) {
    return fileName(id) + NEW;
  }

  /** Returns the file name of an old segment that is kept as a spare. */
  static String spareName(long id) {
    return fileName(id) + SPARE;
  }

  /** Returns the segment number in a spare file's name, or 0 for any other name. */
  public static long idOfSpare(String fileName) {
    return idBefore(SPARE, fileName);
  }

  /** Returns the segment number in a segment file's name, or 0 for any other name. */
  public static long idOf(String fileName) {
    int digits = fileName.length() - SUFFIX.length();
    if (digits < 10 || digits > 18 || !fileName.endsWith(SUFFIX)) {
      return 0;
    }
    long id = 0;
    for (int i = 0; i < digits; i++) {
      char digit = fileName.charAt(i);
      if (digit < '0' || digit > '9') {
        return 0;
      }
      id = id * 10 + (digit - '0');
    }
    return fileName(id).equals(fileName) ? id : 0;
  }

  /** Returns whether the name is that of an incomplete segment. */
  public static boolean isNew(String fileName) {
    return idBefore(NEW, fileName) > 0;
  }

  private static long idBefore(String suffix, String fileName) {
    return fileName.endsWith(suffix)
        ? idOf(fileName.substring(0, fileName.length() - suffix.length()))
        : 0;
  }

  /** Encodes the header as a sector. */
  ByteBuffer encode() {
    ByteBuffer sector = ByteBuffer.allocate(Sectors.SECTOR_BYTES);
    sector.putLong(MAGIC).putInt(0).putInt(VERSION).putLong(id).putLong(owner);
    sector.putInt(segmentBytes).putLong(firstIndex).putLong(lastTerm);
    sector.putLong(hardState.term()).putLong(hardState.votedFor()).putLong(sequence).putInt(chain);
    sector.putLong(start.index()).putLong(start.term());
    sector.putInt(8, checksum(sector));
    return new Sectors(owner, id).stamp(sector, 0, BYTES);
  }

  private static int checksum(ByteBuffer file) {
    ByteBuffer sector = ByteBuffer.allocate(Sectors.SECTOR_BYTES).put(0, file, 0, BYTES);
    return new Checksum(0, 0).of(sector, 12, Sectors.SECTOR_BYTES);
  }

  /**
   * Returns why a file does not start with a readable header, or null if it does.
   *
   * @param file the first bytes of the file
   * @param fileBytes the size of the file
   */
  public static @Nullable String validate(ByteBuffer file, long fileBytes) {
    if (file.limit() < BYTES || fileBytes < Sectors.SECTOR_BYTES) {
      return "the file has " + fileBytes + " bytes, too few for a header";
    }
    if (file.getLong(0) != MAGIC || file.getInt(8) != checksum(file)) {
      return "the segment's header does not match its checksum";
    }
    int version = file.getInt(12);
    if (version != VERSION) {
      return "the segment has format version "
          + version
          + ", but this release reads version "
          + VERSION;
    }
    if (!startFits(file)) {
      return "the log start in the header is inconsistent with the first entry";
    }
    if (file.getInt(32) != fileBytes) {
      return "the file has " + fileBytes + " bytes instead of " + file.getInt(32);
    }
    return null;
  }

  /** Decodes a header for which {@link #validate} returned null. */
  public static SegmentHeader decode(ByteBuffer file) {
    return new SegmentHeader(
        file.getLong(16),
        file.getLong(24),
        file.getInt(32),
        file.getLong(36),
        file.getLong(44),
        new HardState(file.getLong(52), file.getLong(60)),
        file.getLong(68),
        file.getInt(76),
        new LogId(file.getLong(80), file.getLong(88)));
  }

  private static boolean startFits(ByteBuffer file) {
    long index = file.getLong(80);
    long term = file.getLong(88);
    return index >= 0
        && term >= 0
        && (index == 0) == (term == 0)
        && index < file.getLong(36)
        && (file.getLong(36) == 1) == (file.getLong(44) == 0)
        && file.getLong(44) >= term;
  }
}
