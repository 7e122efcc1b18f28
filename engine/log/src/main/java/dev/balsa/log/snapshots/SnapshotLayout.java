package dev.balsa.log.snapshots;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The places of all parts of a snapshot file, and the order in which they are sent. */
public final class SnapshotLayout {
  /*
   * In the file: header, chunks, table of the first chunks, end. The chunks after those in the
   * table have a fixed length, except the last one; in format version 2 all chunks have. On the
   * network: header, end, table, chunks, so that the receiver first learns the parts of the file.
   * A "place" is a position in this order, a "position" one in the file.
   */
  private final int headerBytes;
  private final int chunkBytes;
  private final long sizeBytes;
  private final ChunkTable table;
  private final long tailBytes;
  private final long[] starts;

  private SnapshotLayout(int headerBytes, int chunkBytes, long sizeBytes, ChunkTable table) {
    this.headerBytes = headerBytes;
    this.chunkBytes = chunkBytes;
    this.sizeBytes = sizeBytes;
    this.table = table;
    this.tailBytes = ChunkTable.bytes(table.size()) + SnapshotEnd.BYTES;
    this.starts = new long[table.size() + 1];
    starts[0] = headerBytes;
    for (int i = 0; i < table.size(); i++) {
      starts[i + 1] = starts[i] + SnapshotScan.CHUNK_HEAD_BYTES + table.contentBytes(i);
    }
  }

  /** The layout of a file with these parts, or null if they do not match. */
  static @Nullable SnapshotLayout of(
      int headerBytes, int chunkBytes, SnapshotEnd end, ChunkTable table, long sizeBytes) {
    for (int i = 0; i < table.size(); i++) {
      int contentBytes = table.contentBytes(i);
      if (contentBytes < 1 || contentBytes > chunkBytes - SnapshotScan.CHUNK_HEAD_BYTES) {
        return null;
      }
    }
    SnapshotLayout layout = new SnapshotLayout(headerBytes, chunkBytes, sizeBytes, table);
    boolean fits =
        layout.starts[table.size()] <= layout.chunksEnd()
            && end.tableChunks() == table.size()
            && end.chunks() == layout.chunks()
            && end.contentBytes() == layout.contentBytes();
    return fits ? layout : null;
  }

  /** Lengths and fingerprints of the first chunks. */
  ChunkTable table() {
    return table;
  }

  /** The length of the file. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** The number of chunks. */
  public long chunks() {
    return table.size() + (chunksEnd() - starts[table.size()] + chunkBytes - 1) / chunkBytes;
  }

  /** The position of a chunk; for the number after the last one, the end of the chunks. */
  public long startOf(long number) {
    int cut = table.size();
    return number <= cut
        ? starts[(int) number]
        : Math.min(starts[cut] + (number - cut) * chunkBytes, chunksEnd());
  }

  /** The number of the chunk at a position of the file. */
  long numberAt(long position) {
    int cut = table.size();
    if (position >= starts[cut]) {
      return cut + (position - starts[cut]) / chunkBytes;
    }
    int found = Arrays.binarySearch(starts, position);
    return found >= 0 ? found : -found - 2;
  }

  /** Bytes that are sent before the first chunk. */
  long outlineBytes() {
    return headerBytes + tailBytes;
  }

  /** The position in the file for a place among the chunks. */
  long positionOf(long place) {
    return place - tailBytes;
  }

  /** The place for a position of the file among the chunks. */
  long placeOf(long position) {
    return position + tailBytes;
  }

  /** The position of the table, after the chunks. */
  long chunksEnd() {
    return sizeBytes - tailBytes;
  }

  private long contentBytes() {
    return chunksEnd() - headerBytes - chunks() * SnapshotScan.CHUNK_HEAD_BYTES;
  }
}
