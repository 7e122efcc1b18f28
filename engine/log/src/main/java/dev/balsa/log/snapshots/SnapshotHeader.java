package dev.balsa.log.snapshots;

import dev.balsa.core.Bytes;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The header of a snapshot file, usually a single sector.
 *
 * @param owner the ID of the file's data directory; a receiver substitutes its own
 * @param chunkBytes the maximum chunk size, including the chunk header
 * @param meta the snapshot's last entry and the configuration at that entry
 * @param hasFiles whether a {@link dev.balsa.log.statefiles.FileList} belongs to the snapshot
 */
public record SnapshotHeader(long owner, int chunkBytes, SnapshotMeta meta, boolean hasFiles) {
  /*
   * A file consists of this header, the chunks, and a trailer (see SnapshotScan).
   * Layout, big-endian: 0 "BALSASNP", 8 checksum of the rest of the header, 12 version, 16 owner,
   * 24 chunkBytes, 28 index, 36 term, 44 configuration length, 48 hasFiles (0 or 1), 52
   * configuration (see ConfigurationCodec), then zero padding to a sector boundary. The checksum
   * covers the padding.
   */
  public static final int BYTES_MIN = Sectors.SECTOR_BYTES;

  /** The first 8 bytes of a snapshot file, in every format version. */
  public static final long MAGIC = 0x42414c5341534e50L;

  /** The format version that this release reads and writes. */
  public static final int VERSION = 5;

  /** The offset of the configuration in the header. */
  public static final int CONFIGURATION = 52;

  private static final String PREFIX = "snapshot-";
  private static final String SUFFIX = ".snap";
  private static final String NEW = ".new";
  private static final Pattern NAME = Pattern.compile("snapshot-[0-9a-f]{16}-[0-9a-f]{16}\\.snap");
  private static final Pattern NEW_NAME = Pattern.compile(NAME.pattern() + "\\.\\d+\\.new");

  /** Returns the file name of the snapshot with the given index and term. */
  public static String fileName(long index, long term) {
    return String.format("%s%016x-%016x%s", PREFIX, index, term, SUFFIX);
  }

  /** Returns the file name of a snapshot. */
  public static String fileName(SnapshotMeta meta) {
    return fileName(meta.index(), meta.term());
  }

  /**
   * Returns a temporary file name for a snapshot.
   *
   * @param ordinal distinguishes multiple incomplete files of the same snapshot
   */
  public static String newFileName(SnapshotMeta meta, long ordinal) {
    return fileName(meta) + "." + ordinal + NEW;
  }

  /** Returns whether the name is that of a complete snapshot. Such names sort by index. */
  public static boolean isSnapshot(String fileName) {
    return NAME.matcher(fileName).matches();
  }

  /** Returns the last entry of a snapshot, given the name of its file or of its list. */
  public static LogId lastEntry(String fileName) {
    String[] parts = fileName.split("[-.]", -1);
    return new LogId(Long.parseLong(parts[1], 16), Long.parseLong(parts[2], 16));
  }

  /** Returns whether the name is that of an incomplete snapshot. */
  public static boolean isNew(String fileName) {
    return NEW_NAME.matcher(fileName).matches();
  }

  /**
   * Returns the header length given its first sector, or one sector if this version cannot read it.
   */
  static int bytes(ByteBuffer sector) {
    int configurationBytes = sector.limit() < BYTES_MIN ? 0 : sector.getInt(44);
    boolean plausible =
        configurationBytes > 0
            && configurationBytes <= ConfigurationCodec.BYTES_MAX
            && sector.getLong(0) == MAGIC
            && sector.getInt(12) == VERSION;
    return plausible ? Sectors.roundUp(CONFIGURATION + configurationBytes) : BYTES_MIN;
  }

  ByteBuffer encode() {
    Bytes configuration = ConfigurationCodec.encode(meta.configuration());
    int bytes = Sectors.roundUp(CONFIGURATION + configuration.length());
    ByteBuffer sectors = ByteBuffer.allocate(bytes);
    sectors.putLong(MAGIC).putInt(0).putInt(VERSION);
    sectors.putLong(owner).putInt(chunkBytes);
    sectors.putLong(meta.index()).putLong(meta.term());
    sectors.putInt(configuration.length()).putInt(hasFiles ? 1 : 0).put(configuration.toArray());
    sectors.clear();
    return sectors.putInt(8, new Checksum(0, 0).of(sectors, 12, bytes));
  }

  /** Returns why the sectors are not a readable header, or null if they are. */
  static @Nullable String validate(ByteBuffer sectors) {
    int bytes = bytes(sectors);
    if (sectors.limit() < bytes) {
      return "the file has " + sectors.limit() + " bytes, too few for a header";
    }
    if (sectors.getLong(0) != MAGIC
        || sectors.getInt(8) != new Checksum(0, 0).of(sectors, 12, bytes)) {
      return "the header does not match its checksum";
    }
    if (sectors.getInt(12) != VERSION) {
      return "it has format version "
          + sectors.getInt(12)
          + ", but this release reads version "
          + VERSION;
    }
    int chunkBytes = sectors.getInt(24);
    if (chunkBytes < LogSettings.SNAPSHOT_CHUNK_BYTES_MIN
        || chunkBytes > LogSettings.SNAPSHOT_CHUNK_BYTES_MAX) {
      return "the header has an invalid chunk size";
    }
    try {
      decode(sectors);
      return null;
    } catch (IllegalArgumentException e) {
      return "the header is invalid: " + e.getMessage();
    }
  }

  /** Decodes a header for which {@link #validate} returned null. */
  static SnapshotHeader decode(ByteBuffer sectors) {
    int length = sectors.getInt(44);
    if (length < 1 || length > sectors.limit() - CONFIGURATION) {
      throw new IllegalArgumentException("invalid configuration length: " + length + " bytes");
    }
    byte[] configuration = new byte[length];
    sectors.get(CONFIGURATION, configuration);
    SnapshotMeta meta =
        new SnapshotMeta(
            sectors.getLong(28),
            sectors.getLong(36),
            ConfigurationCodec.decode(Bytes.wrap(configuration)));
    return new SnapshotHeader(
        sectors.getLong(16), sectors.getInt(24), meta, sectors.getInt(48) != 0);
  }

  /** Returns a copy with the given owner. */
  SnapshotHeader withOwner(long newOwner) {
    return new SnapshotHeader(newOwner, chunkBytes, meta, hasFiles);
  }
}
