package dev.balsa.log.snapshots;

import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The lengths and fingerprints of the snapshot chunks produced by {@link ContentChunker}. */
public final class ChunkTable {
  /*
   * Layout per chunk, big-endian: 0 content length, 4 fingerprint. A checksum over all entries
   * follows. An empty table is encoded as zero bytes.
   */
  static final int ENTRY_BYTES = Integer.BYTES + Fingerprint.BYTES;

  private static final int CHECKSUM_BYTES = 4;
  private static final int ENTRIES_AT_FIRST = 64;

  private ByteBuffer entries;

  ChunkTable() {
    this(ByteBuffer.allocate(ENTRIES_AT_FIRST * ENTRY_BYTES));
  }

  private ChunkTable(ByteBuffer entries) {
    this.entries = entries;
  }

  /** Returns the encoded size of a table with the given number of chunks. */
  public static long bytes(int chunks) {
    return chunks == 0 ? 0 : (long) chunks * ENTRY_BYTES + CHECKSUM_BYTES;
  }

  /**
   * Decodes a table, or returns null if it is corrupt. The buffer must not be modified afterward.
   */
  static @Nullable ChunkTable decode(ByteBuffer bytes, Checksum checksum) {
    int end = bytes.limit() - CHECKSUM_BYTES;
    if (bytes.limit() == 0) {
      return new ChunkTable(bytes);
    }
    if (end % ENTRY_BYTES != 0 || bytes.getInt(end) != checksum.of(bytes, 0, end)) {
      return null;
    }
    return new ChunkTable(bytes.duplicate().position(end));
  }

  ByteBuffer encode(Checksum checksum) {
    int end = entries.position();
    ByteBuffer bytes = ByteBuffer.allocate((int) bytes(size()));
    if (end > 0) {
      bytes.put(entries.duplicate().flip());
      bytes.putInt(checksum.of(bytes, 0, end));
    }
    return bytes.flip();
  }

  void add(int contentBytes, byte[] fingerprint) {
    if (entries.remaining() < ENTRY_BYTES) {
      entries = ByteBuffer.allocate(2 * entries.capacity()).put(entries.flip());
    }
    entries.putInt(contentBytes).put(fingerprint);
  }

  int size() {
    return entries.position() / ENTRY_BYTES;
  }

  int contentBytes(int number) {
    return entries.getInt(number * ENTRY_BYTES);
  }

  boolean has(int number, byte[] fingerprint) {
    int at = number * ENTRY_BYTES + Integer.BYTES;
    return entries.slice(at, Fingerprint.BYTES).equals(ByteBuffer.wrap(fingerprint));
  }

  /** Returns whether a chunk has the same length and fingerprint as a chunk in another table. */
  boolean same(int number, ChunkTable other, int otherNumber) {
    return entries
        .slice(number * ENTRY_BYTES, ENTRY_BYTES)
        .equals(other.entries.slice(otherNumber * ENTRY_BYTES, ENTRY_BYTES));
  }

  /** Returns a hash of a chunk's fingerprint. */
  int hash(int number) {
    return entries.getInt(number * ENTRY_BYTES + Integer.BYTES);
  }
}
