package dev.balsa.log.segments;

import dev.balsa.core.Entry;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads entries from one segment file through a dedicated file handle. Not thread-safe. */
final class EntryReader {
  /**
   * Initial buffer size for a segment's last record, whose length is known only from its header.
   */
  private static final int LAST_BYTES = 4 << 10;

  private static final int CHUNK_BYTES_MAX = 1 << 20;

  private final String name;
  private final long firstIndex;
  private final int[] offsets;
  private final int bytesMax;
  private final Checksum checksum;
  private ByteBuffer chunk;
  private int chunkStart;

  private EntryReader(
      String name, long firstIndex, int[] offsets, int endOffset, int bytesMax, Checksum checksum) {
    this.name = name;
    this.firstIndex = firstIndex;
    this.offsets = offsets;
    this.bytesMax = bytesMax;
    this.checksum = checksum;
    this.chunk = allocate(offsets[0], Math.min(endOffset - offsets[0], CHUNK_BYTES_MAX));
  }

  /** Copies the entry offsets, so that the index may change during the read. */
  static EntryReader of(
      EntryIndex.Part part, long fromIndex, long toIndex, int bytesMax, long owner) {
    int most = Math.min(part.countFrom(fromIndex), bytesMax / Entry.OVERHEAD_BYTES + 1);
    int[] offsets = new int[(int) Math.min(most, toIndex - fromIndex + 1)];
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = part.offsetOf(fromIndex + i);
    }
    boolean goesOn = part.countFrom(fromIndex) > offsets.length;
    int endOffset =
        goesOn
            ? part.offsetOf(fromIndex + offsets.length)
            : offsets[offsets.length - 1] + LAST_BYTES;
    return new EntryReader(
        part.fileName(),
        fromIndex,
        offsets,
        endOffset,
        bytesMax,
        new Checksum(owner, part.segmentId()));
  }

  /**
   * Reads as many entries as fit, but at least one.
   *
   * @throws CorruptLogException if an entry is corrupt
   */
  List<Entry> read(Disk disk) throws IOException {
    List<Entry> entries = new ArrayList<>();
    long left = bytesMax;
    try (Disk.File file = disk.open(name)) {
      for (int i = 0; i < offsets.length; i++) {
        LogRecord record = record(file, i);
        left -= Entry.OVERHEAD_BYTES + record.payloadBytes();
        if (left < 0 && !entries.isEmpty()) {
          break;
        }
        entries.add(record.entry(chunk));
      }
    }
    return entries;
  }

  private LogRecord record(Disk.File file, int i) throws IOException {
    LogRecord record = decode(offsets[i]);
    if (record == null) {
      fill(file, offsets[i]);
      record = decode(offsets[i]);
    }
    long index = firstIndex + i;
    if (record == null || record.kind() != LogRecord.ENTRY || record.index() != index) {
      throw new CorruptLogException(
          name,
          Sectors.position(offsets[i]),
          index,
          "the entry on disk does not match the one that was written");
    }
    return record;
  }

  private @Nullable LogRecord decode(int offset) {
    int at = offset - chunkStart;
    return at < 0 || at >= chunk.limit()
        ? null
        : LogRecord.decode(chunk, at, chunk.limit(), checksum);
  }

  private void fill(Disk.File file, int offset) throws IOException {
    readAt(file, offset);
    int at = offset - chunkStart;
    if (chunk.limit() - at >= LogRecord.HEAD_BYTES) {
      long wanted = LogRecord.HEAD_BYTES + (long) chunk.getInt(at + Integer.BYTES);
      if (wanted > chunk.limit() - at
          && wanted <= Sectors.contentBytes(file.sizeBytes()) - offset) {
        chunk = allocate(offset, (int) wanted);
        readAt(file, offset);
      }
    }
  }

  private void readAt(Disk.File file, int offset) throws IOException {
    chunkStart = Sectors.read(file, offset, chunk);
  }

  /** Allocates a buffer for the sectors that span a byte range. */
  private static ByteBuffer allocate(int offset, int bytes) {
    int sectors = (offset + bytes - 1) / Sectors.CONTENT_BYTES - offset / Sectors.CONTENT_BYTES + 1;
    return ByteBuffer.allocate(sectors * Sectors.SECTOR_BYTES).limit(0);
  }
}
