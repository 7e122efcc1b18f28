package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Makes the last segment durable without allocating space, if a copy does not fit (rule D6). */
final class InPlaceRenewal {
  /*
   * Sector writes are atomic, so rewriting a sector with its own content cannot harm it. The rest
   * is ordered so that a crash leaves what SegmentScan classifies as a torn write: the sectors
   * after the valid part lose their stamps before their content, and a torn batch gets its shorter
   * header only after that.
   */
  private static final int PAGE_BYTES = 4096;

  private InPlaceRenewal() {}

  /**
   * Rewrites the valid part of the segment and erases the rest.
   *
   * @param end the offset just past the last complete batch
   * @param rest a batch with the valid records of the torn batch at {@code end}, if there are any
   * @return the segment, open for writing
   */
  static Disk.File run(Disk disk, SegmentHeader header, int end, @Nullable ByteBuffer rest)
      throws IOException {
    Disk.File file = disk.openForWriting(SegmentHeader.fileName(header.id()));
    boolean complete = false;
    try {
      int restBytes = rest == null ? 0 : rest.remaining();
      int validBytes = Sectors.position(end + restBytes);
      rewrite(file, header, 0, validBytes, false);
      rewrite(file, header, validBytes, header.segmentBytes(), true);
      file.sync();
      erase(file, header, validBytes);
      file.sync();
      if (rest != null) {
        ByteBuffer sectors = ByteBuffer.allocate(Sectors.position(restBytes)).put(rest);
        new Sectors(header.owner(), header.id()).stamp(sectors, end, restBytes);
        file.write(Sectors.position(end), sectors.slice(0, Sectors.SECTOR_BYTES));
        file.sync();
        file.write(Sectors.position(end), sectors);
        file.sync();
      }
      disk.sync();
      complete = true;
      return file;
    } finally {
      if (!complete) {
        file.close();
      }
    }
  }

  private static void rewrite(
      Disk.File file, SegmentHeader header, int from, int to, boolean asUnwritten)
      throws IOException {
    Sectors unwritten = new Sectors(header.owner(), 0);
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    for (int at = from; at < to; at += PAGE_BYTES) {
      file.read(at, page.clear().limit(Math.min(PAGE_BYTES, to - at)));
      page.flip();
      if (asUnwritten) {
        unwritten.fill(page, at);
      }
      file.write(at, page);
    }
  }

  private static void erase(Disk.File file, SegmentHeader header, int from) throws IOException {
    Sectors unwritten = new Sectors(header.owner(), 0);
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    for (int at = from; at < header.segmentBytes(); at += PAGE_BYTES) {
      unwritten.fill(page.clear().limit(Math.min(PAGE_BYTES, header.segmentBytes() - at)), at);
      file.write(at, page);
    }
  }
}
