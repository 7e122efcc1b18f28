package dev.balsa.log.snapshots;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The positions of the parts of a snapshot file, and the order in which they are transferred. */
public final class SnapshotLayout {
  /*
   * File order: header, chunks, table, trailer. Chunks not covered by the table have a fixed size,
   * except for the last; in format version 2 there is no table. Transfer order: header, trailer,
   * table, chunks, so that the receiver learns the layout first. A "place" is an offset in transfer
   * order, and a "position" is an offset in the file.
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
    this.tailBytes = ChunkTable.bytes(table.size()) + SnapshotTrailer.BYTES;
    this.starts = new long[table.size() + 1];
    starts[0] = headerBytes;
    for (int i = 0; i < table.size(); i++) {
      starts[i + 1] = starts[i] + SnapshotScan.CHUNK_HEAD_BYTES + table.contentBytes(i);
    }
  }

  /** Returns the layout of a file with the given parts, or null if they are inconsistent. */
  static @Nullable SnapshotLayout of(
      int headerBytes, int chunkBytes, SnapshotTrailer end, ChunkTable table, long sizeBytes) {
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

  /** Returns the lengths and fingerprints of the leading chunks. */
  ChunkTable table() {
    return table;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the number of chunks. */
  public long chunks() {
    return table.size() + (chunksEnd() - starts[table.size()] + chunkBytes - 1) / chunkBytes;
  }

  /**
   * Returns the position of a chunk, or the end of the last chunk if {@code number} is the chunk
   * count.
   */
  public long startOf(long number) {
    int cut = table.size();
    return number <= cut
        ? starts[(int) number]
        : Math.min(starts[cut] + (number - cut) * chunkBytes, chunksEnd());
  }

  /** Returns the number of the chunk at a file position. */
  long numberAt(long position) {
    int cut = table.size();
    if (position >= starts[cut]) {
      return cut + (position - starts[cut]) / chunkBytes;
    }
    int found = Arrays.binarySearch(starts, position);
    return found >= 0 ? found : -found - 2;
  }

  /** Returns the number of bytes transferred before the first chunk. */
  long outlineBytes() {
    return headerBytes + tailBytes;
  }

  /** Converts a transfer offset within the chunks to a file position. */
  long positionOf(long place) {
    return place - tailBytes;
  }

  /** Converts a file position within the chunks to a transfer offset. */
  long placeOf(long position) {
    return position + tailBytes;
  }

  /** Returns the position of the table, which follows the chunks. */
  long chunksEnd() {
    return sizeBytes - tailBytes;
  }

  private long contentBytes() {
    return chunksEnd() - headerBytes - chunks() * SnapshotScan.CHUNK_HEAD_BYTES;
  }
}
