package dev.balsa.log.segments;

import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The first sector of a segment. It contains the state of the log at that point, to check it
 * against the segment before.
 *
 * @param id number of the segment, from 1 without gaps
 * @param owner the data directory in which it was written
 * @param segmentBytes length of the file
 * @param group the Raft group
 * @param firstIndex one more than the last index when the segment began
 * @param lastTerm the term of that last entry, 0 if there was none
 * @param hardState term and vote at that time
 * @param sequence number of the first batch in the segment
 * @param chain checksum of the last record before the segment
 * @param start the start of the log at that time; it proves that earlier segments may be deleted,
 *     if the log was empty
 */
public record SegmentHeader(
    long id,
    long owner,
    int segmentBytes,
    int group,
    long firstIndex,
    long lastTerm,
    HardState hardState,
    long sequence,
    int chain,
    LogId start) {
  /*
   * Layout, big-endian: 0 "BALSALOG", 8 checksum of all that follows in the sector, 12 version, 16
   * id, 24 owner, 32 segmentBytes, 36 group, 40 firstIndex, 48 lastTerm, 56 term, 64 vote, 72
   * sequence, 80 chain, 84 start index, 92 start term, 100 zeros, and the stamp. The checksum does
   * not include the owner, so that a message can name a foreign file. It counts the stamp as
   * zeros, as in versions 1 and 2, so that a message can name these, too.
   */
  public static final int BYTES = Sectors.CONTENT_BYTES;

  /** The first 8 bytes of a segment, in every format version. */
  public static final long MAGIC = 0x42414c53414c4f47L;

  /** The format version that this release reads and writes. */
  public static final int VERSION = 3;

  private static final String SUFFIX = ".segment";
  private static final String NEW = ".new";
  private static final String SPARE = ".spare";

  /** The name of the file of a segment. */
  public static String fileName(long id) {
    String digits = Long.toString(id);
    return "0".repeat(Math.max(0, 10 - digits.length())) + digits + SUFFIX;
  }

  /** The temporary name of a segment's file until it is complete. */
  public static String newFileName(long id) {
    return fileName(id) + NEW;
  }

  /** The name of an old segment's file that is kept as a spare. */
  static String spareName(long id) {
    return fileName(id) + SPARE;
  }

  /** The number in the name of a spare, or 0 for any other name. */
  public static long idOfSpare(String fileName) {
    return idBefore(SPARE, fileName);
  }

  /** The number in the name of a segment's file, or 0 for any other name. */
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

  /** Whether this is the temporary name of an incomplete segment. */
  public static boolean isNew(String fileName) {
    return idOfNew(fileName) > 0;
  }

  /** The number in the temporary name of a segment, or 0 for any other name. */
  public static long idOfNew(String fileName) {
    return idBefore(NEW, fileName);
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
    sector.putInt(segmentBytes).putInt(group).putLong(firstIndex).putLong(lastTerm);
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
   * Why a file does not begin with a readable header, or null if it does.
   *
   * @param file its start
   * @param fileBytes its length
   */
  public static @Nullable String complaint(ByteBuffer file, long fileBytes) {
    if (file.limit() < BYTES) {
      return "the file has " + fileBytes + " bytes, too few for a header";
    }
    if (file.getLong(0) != MAGIC || file.getInt(8) != checksum(file)) {
      return "the segment's header does not match its checksum";
    }
    int version = file.getInt(12);
    if (version != VERSION) {
      return "the segment has format version " + version + ", and this program reads " + VERSION;
    }
    if (!startFits(file)) {
      return "the header's start of the log does not fit its first entry";
    }
    if (file.getInt(32) != fileBytes) {
      return "the file has " + fileBytes + " bytes instead of " + file.getInt(32);
    }
    return null;
  }

  /** Reads the header of a file for which {@link #complaint} returns null. */
  public static SegmentHeader decode(ByteBuffer file) {
    return new SegmentHeader(
        file.getLong(16),
        file.getLong(24),
        file.getInt(32),
        file.getInt(36),
        file.getLong(40),
        file.getLong(48),
        new HardState(file.getLong(56), file.getLong(64)),
        file.getLong(72),
        file.getInt(80),
        new LogId(file.getLong(84), file.getLong(92)));
  }

  private static boolean startFits(ByteBuffer file) {
    long index = file.getLong(84);
    long term = file.getLong(92);
    return index >= 0
        && term >= 0
        && (index == 0) == (term == 0)
        && index < file.getLong(40)
        && (file.getLong(40) == 1) == (file.getLong(48) == 0)
        && file.getLong(48) >= term;
  }
}
