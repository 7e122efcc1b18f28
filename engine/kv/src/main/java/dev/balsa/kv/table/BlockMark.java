package dev.balsa.kv.table;

import dev.balsa.core.Bytes;
import dev.balsa.log.Crc32c;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A prefix by which a salvage can find and verify a block of a table or snapshot when the data that
 * leads to the block is damaged. All other readers ignore it.
 *
 * @param label what the writer has recorded about the block
 * @param block the location and checksum of the block, which directly follows the mark
 */
public record BlockMark(Bytes label, Pointer block) {
  /*
   * Layout: 4 magic bytes, the checksum of the body (4 bytes), the length of the body (1 byte), and
   * the body, which is the block's length and checksum followed by the label. The first checksum is
   * combined with a number that identifies the file, so a value that holds a copy of another table
   * has no valid marks.
   */

  /** The position of the byte that holds the length of the rest of a mark. */
  public static final int LENGTH_OFFSET = 8;

  private static final int MAGIC = 0xb5_4d_52_4b;
  private static final int BYTES_MAX = LENGTH_OFFSET + 1 + Byte.MAX_VALUE;
  private static final int WINDOW_BYTES = 16 << 10;

  /** The unit in which the operating system fails to read a file that has a bad sector. */
  private static final int PAGE_BYTES = 4096;

  /** Bytes that may be damaged or incomplete. */
  public interface Source {
    /** Fills a buffer from a position, or as far as the bytes can be read. */
    void read(long position, ByteBuffer into);
  }

  /**
   * Returns the mark to write before a block.
   *
   * @param label at most 100 bytes
   * @param crc the block's CRC32C
   */
  static Bytes encode(long fileId, Bytes label, int length, int crc) {
    ByteBuffer mark = ByteBuffer.allocate(LENGTH_OFFSET + 1 + Long.BYTES + label.length());
    mark.putInt(MAGIC).putInt(0).put((byte) (Long.BYTES + label.length()));
    Bytes all = Bytes.wrap(mark.putInt(length).putInt(crc).put(label.toArray()).array());
    mark.putInt(Integer.BYTES, checksum(fileId, all.slice(LENGTH_OFFSET + 1, all.length())));
    return all;
  }

  /** Returns the mark to write before a block, with a label of at most 100 bytes. */
  public static Bytes encode(long fileId, Bytes label, Bytes block) {
    return encode(fileId, label, block.length(), Crc32c.of(block));
  }

  /** Visits the intact marks among the first bytes of a source, in order. */
  public static void scan(Source source, long sizeBytes, long fileId, Consumer<BlockMark> visitor) {
    ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES + BYTES_MAX);
    for (long start = 0, at = 0; start < sizeBytes; start = at) {
      source.read(start, window.clear());
      window.flip();
      // A short read may have ended at an unreadable page, which intact marks can follow.
      long nextPage = ((start + window.limit()) / PAGE_BYTES + 1) * PAGE_BYTES;
      while (at < Math.min(start + WINDOW_BYTES, nextPage)) {
        BlockMark mark = decode(window, (int) (at - start), start, fileId);
        if (mark != null) {
          visitor.accept(mark);
        }
        at = mark == null ? at + 1 : mark.block.offset() + mark.block.length();
      }
    }
  }

  private static @Nullable BlockMark decode(ByteBuffer window, int at, long start, long fileId) {
    int from = at + LENGTH_OFFSET + 1;
    if (from > window.limit() || window.getInt(at) != MAGIC) {
      return null;
    }
    int end = from + window.get(at + LENGTH_OFFSET);
    if (end < from + Long.BYTES || end > window.limit()) {
      return null;
    }
    byte[] body = new byte[end - from];
    window.get(from, body);
    if (window.getInt(at + Integer.BYTES) != checksum(fileId, Bytes.wrap(body))) {
      return null;
    }
    return new BlockMark(
        Bytes.wrap(body).slice(Long.BYTES, body.length),
        new Pointer(start + end, window.getInt(from), window.getInt(from + Integer.BYTES)));
  }

  private static int checksum(long fileId, Bytes body) {
    return Crc32c.of(body) ^ Long.hashCode(fileId);
  }

  /** Returns the block, or null if it is damaged. */
  public byte @Nullable [] read(Source source) {
    byte[] bytes = new byte[block.length()];
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    source.read(block.offset(), buffer);
    // The checksum alone would accept a block that has lost only trailing zeros.
    return !buffer.hasRemaining() && Crc32c.of(Bytes.wrap(bytes)) == block.crc() ? bytes : null;
  }
}
