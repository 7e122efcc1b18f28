package dev.balsa.kv.table;

import dev.balsa.core.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The end of a table's file. Its checksum covers the file's name, so a table cannot be mistaken for
 * another one.
 *
 * @param root the root block
 * @param count the number of entries
 * @param weight the sum of their weights
 * @param compactRevision see {@link Table#compactRevision}
 */
record Footer(Pointer root, long count, long weight, long compactRevision) {
  static final int BYTES = 52;

  /** "balsatb" and the format version. */
  private static final long MAGIC = 0x62616c7361746201L;

  byte[] encode(String name) {
    ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(MAGIC);
    out.putLong(root.offset()).putInt(root.length()).putInt(root.crc());
    out.putLong(count).putLong(weight).putLong(compactRevision);
    return out.putInt(crc(name, out.array())).array();
  }

  /** Returns null if the bytes are not the footer of the named table. */
  static @Nullable Footer decode(String name, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (in.getLong() != MAGIC || in.getInt(BYTES - Integer.BYTES) != crc(name, bytes)) {
      return null;
    }
    Pointer root = new Pointer(in.getLong(), in.getInt(), in.getInt());
    return new Footer(root, in.getLong(), in.getLong(), in.getLong());
  }

  private static int crc(String name, byte[] footer) {
    CRC32C crc = new CRC32C();
    crc.update(Bytes.utf8(name).toArray());
    crc.update(footer, 0, BYTES - Integer.BYTES);
    return (int) crc.getValue();
  }
}
