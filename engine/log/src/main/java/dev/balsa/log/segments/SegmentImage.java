package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The whole content of a segment's file in memory, without the sectors' stamps. */
public final class SegmentImage {
  private static final int CHUNK_BYTES = 1 << 20;

  private final long fileBytes;
  private final ByteBuffer content;
  private final long[] stamps;

  /** Takes over a buffer with the whole file. */
  public SegmentImage(ByteBuffer file) {
    this.fileBytes = file.limit();
    this.stamps = Sectors.takeStamps(file);
    this.content = file;
  }

  /** Reads the file of a segment. */
  public static SegmentImage of(Disk disk, long id) throws IOException {
    try (Disk.File file = disk.open(SegmentHeader.fileName(id))) {
      return of(file);
    }
  }

  /** Reads an open file. */
  public static SegmentImage of(Disk.File file) throws IOException {
    // A longer file is not a segment; the length will not match its header.
    long size = Math.min(file.sizeBytes(), LogSettings.SEGMENT_BYTES_MAX + 1L);
    ByteBuffer bytes = ByteBuffer.allocate((int) size);
    while (bytes.hasRemaining()) {
      int at = bytes.position();
      bytes.limit((int) Math.min(size, at + (long) CHUNK_BYTES));
      int read = file.read(at, bytes);
      bytes.limit((int) size);
      if (read <= 0) {
        break;
      }
    }
    return new SegmentImage(bytes.flip());
  }

  /** The length of the file. */
  long fileBytes() {
    return fileBytes;
  }

  /** The content without the stamps. */
  public ByteBuffer content() {
    return content;
  }

  /** Why the file does not begin with a readable header, or null if it does. */
  public @Nullable String complaint() {
    return SegmentHeader.complaint(content, fileBytes);
  }

  /** Whether the sector at an offset was never written for this segment. */
  public boolean isUnreached(Sectors sectors, int offset) {
    int sector = offset / Sectors.CONTENT_BYTES;
    return sectors.isUnreached(stamps[sector], sector);
  }

  /** Whether any sector from an offset up to another one was never written for this segment. */
  boolean hasUnreached(Sectors sectors, int from, int to) {
    for (int at = from; at < to; at += Sectors.CONTENT_BYTES) {
      if (isUnreached(sectors, at)) {
        return true;
      }
    }
    return false;
  }

  /** Whether any sector from an offset on was written for this segment. */
  boolean hasReached(Sectors sectors, int from) {
    for (int sector = from / Sectors.CONTENT_BYTES; sector < stamps.length; sector++) {
      if (sectors.isReached(stamps[sector], sector)) {
        return true;
      }
    }
    return false;
  }
}
