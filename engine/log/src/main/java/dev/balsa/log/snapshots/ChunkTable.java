package dev.balsa.log.snapshots;

import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The lengths and fingerprints of those chunks of a snapshot that {@link ContentChunker} cut. */
public final class ChunkTable {
  /*
   * Format, big-endian, for each chunk: 0 length of its content, 4 fingerprint. Then a checksum
   * over all of them. A table without chunks has no bytes.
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

  /** The length of an encoded table, in bytes. */
  public static long bytes(int chunks) {
    return chunks == 0 ? 0 : (long) chunks * ENTRY_BYTES + CHECKSUM_BYTES;
  }

  /**
   * Decodes a table, or returns null if the bytes have changed. The buffer must not change
   * afterwards.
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

  /** Encodes the table. */
  ByteBuffer encode(Checksum checksum) {
    int end = entries.position();
    ByteBuffer bytes = ByteBuffer.allocate((int) bytes(size()));
    if (end > 0) {
      bytes.put(entries.duplicate().flip());
      bytes.putInt(checksum.of(bytes, 0, end));
    }
    return bytes.flip();
  }

  /** Adds a chunk at the end. */
  void add(int contentBytes, byte[] fingerprint) {
    if (entries.remaining() < ENTRY_BYTES) {
      entries = ByteBuffer.allocate(2 * entries.capacity()).put(entries.flip());
    }
    entries.putInt(contentBytes).put(fingerprint);
  }

  /** The number of chunks. */
  int size() {
    return entries.position() / ENTRY_BYTES;
  }

  /** The length of a chunk's content. */
  int contentBytes(int number) {
    return entries.getInt(number * ENTRY_BYTES);
  }

  /** Whether a chunk has this fingerprint. */
  boolean has(int number, byte[] fingerprint) {
    int at = number * ENTRY_BYTES + Integer.BYTES;
    return entries.slice(at, Fingerprint.BYTES).equals(ByteBuffer.wrap(fingerprint));
  }

  /** Whether a chunk has the same length and fingerprint as one of another table. */
  boolean same(int number, ChunkTable other, int otherNumber) {
    return entries
        .slice(number * ENTRY_BYTES, ENTRY_BYTES)
        .equals(other.entries.slice(otherNumber * ENTRY_BYTES, ENTRY_BYTES));
  }

  /** A hash of a chunk's fingerprint. */
  int hash(int number) {
    return entries.getInt(number * ENTRY_BYTES + Integer.BYTES);
  }
}
