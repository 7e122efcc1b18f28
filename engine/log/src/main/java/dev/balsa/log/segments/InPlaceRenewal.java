package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Makes the last segment durable without allocating space, if a copy does not fit (rule D6). */
final class InPlaceRenewal {
  /*
   * A crash must leave what SegmentScan classifies as a torn write, although a kill can stop a write
   * at any byte. The stamps that show the tear therefore keep their values, because a mix of two
   * valid stamps is invalid. All other sectors after the last complete batch lose their stamps
   * before their content changes, so the rest of a torn batch is written like any new batch.
   */
  private static final int PAGE_BYTES = 4096;

  private InPlaceRenewal() {}

  /**
   * Rewrites the valid part of the segment and erases the rest.
   *
   * @param valid the scanned content up to the end of the last complete batch. It is not read
   *     again, because the cache may since have dropped the pages of a failed sync
   * @param rest a batch with the valid records of the torn batch that follows, if there are any
   * @return the segment, open for writing
   */
  static Disk.File run(Disk disk, SegmentHeader header, ByteBuffer valid, @Nullable ByteBuffer rest)
      throws IOException {
    Disk.File file = disk.openForWriting(SegmentHeader.fileName(header.id()));
    boolean complete = false;
    try {
      Sectors own = new Sectors(header.owner(), header.id());
      Sectors unwritten = new Sectors(header.owner(), 0);
      int end = valid.remaining();
      write(file, own, 0, valid);
      rewrite(
          file,
          Sectors.position(end),
          header.segmentBytes(),
          (sector, position) -> {
            long stamp = sector.getLong(Sectors.CONTENT_BYTES);
            if (!own.isUnwritten(stamp, position / Sectors.SECTOR_BYTES)) {
              unwritten.fill(sector, position);
            }
          });
      file.sync();
      int restBytes = rest == null ? 0 : rest.remaining();
      byte[] zeros = new byte[Sectors.CONTENT_BYTES];
      rewrite(
          file,
          Sectors.position(end + restBytes),
          header.segmentBytes(),
          (sector, position) -> sector.put(0, zeros));
      file.sync();
      if (rest != null) {
        write(file, own, end, rest);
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

  /** Stamps whole sectors of content and writes them at an offset. */
  private static void write(Disk.File file, Sectors own, int offset, ByteBuffer content)
      throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    int pageContentBytes = Sectors.contentBytes(PAGE_BYTES);
    for (int at = 0; at < content.limit(); at += pageContentBytes) {
      int length = Math.min(pageContentBytes, content.limit() - at);
      page.clear().put(0, content, at, length);
      file.write(Sectors.position(offset + at), own.stamp(page, offset + at, length));
    }
  }

  /** Reads each sector between two file positions, changes it, and writes it back. */
  private static void rewrite(Disk.File file, int from, int to, ObjIntConsumer<ByteBuffer> change)
      throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    for (int position = from; position < to; position += PAGE_BYTES) {
      file.read(position, page.clear().limit(Math.min(PAGE_BYTES, to - position)));
      page.flip();
      for (int at = 0; at < page.limit(); at += Sectors.SECTOR_BYTES) {
        change.accept(page.slice(at, Sectors.SECTOR_BYTES), position + at);
      }
      file.write(position, page);
    }
  }
}
