package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The in-memory contents of a segment file, with the sector stamps stored separately. */
public final class SegmentImage {
  private static final int CHUNK_BYTES = 1 << 20;

  private final long fileBytes;
  private final ByteBuffer content;
  private final long[] stamps;

  /** Creates an image that takes ownership of a buffer containing the whole file. */
  public SegmentImage(ByteBuffer file) {
    this.fileBytes = file.limit();
    // A shortened file can have intact records in its incomplete last sector.
    int paddedBytes = Sectors.roundUp(file.limit());
    this.content =
        paddedBytes == fileBytes ? file : ByteBuffer.allocate(paddedBytes).put(file).clear();
    this.stamps = Sectors.stripStamps(content);
  }

  /** Reads the file of the given segment. */
  public static SegmentImage of(Disk disk, long id) throws IOException {
    try (Disk.File file = disk.open(SegmentHeader.fileName(id))) {
      return of(file);
    }
  }

  /** Reads an open file. */
  public static SegmentImage of(Disk.File file) throws IOException {
    // A larger file cannot be a segment, and fails the size check of the header.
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

  /** Returns the content without the stamps. */
  public ByteBuffer content() {
    return content;
  }

  /** Returns why the file does not start with a readable header, or null if it does. */
  public @Nullable String headerError() {
    return SegmentHeader.validate(content, fileBytes);
  }

  /** Returns whether the sector at the offset was never written for this segment. */
  public boolean isUnwritten(Sectors sectors, int offset) {
    int sector = offset / Sectors.CONTENT_BYTES;
    return sectors.isUnwritten(stamps[sector], sector);
  }

  /** Returns the owner of a segment, assuming that the sector at the offset was written for it. */
  long stampedOwner(long id, int offset) {
    int sector = offset / Sectors.CONTENT_BYTES;
    return Sectors.owner(id, stamps[sector], sector);
  }

  /** Returns whether any sector in the range was never written for this segment. */
  boolean hasUnwritten(Sectors sectors, int from, int to) {
    for (int at = from; at < to; at += Sectors.CONTENT_BYTES) {
      if (isUnwritten(sectors, at)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a later batch records the sector at the offset as synced. */
  boolean isRecordedAsSynced(Checksum checksum, int offset) {
    for (int at = offset + Sectors.CONTENT_BYTES;
        at < content.limit();
        at += Sectors.CONTENT_BYTES) {
      BatchFrame later = BatchFrame.decode(content, at, checksum);
      if (later != null && later.syncedBytes() > offset) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether any sector at or after the offset was written for this segment. */
  boolean hasWritten(Sectors sectors, int from) {
    for (int sector = from / Sectors.CONTENT_BYTES; sector < stamps.length; sector++) {
      if (sectors.isWritten(stamps[sector], sector)) {
        return true;
      }
    }
    return false;
  }
}
