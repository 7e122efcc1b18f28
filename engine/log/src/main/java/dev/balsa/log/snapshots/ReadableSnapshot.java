package dev.balsa.log.snapshots;

import static dev.balsa.log.LogSettings.SNAPSHOT_CHUNK_BYTES_MAX;
import static dev.balsa.log.LogSettings.SNAPSHOT_CHUNK_BYTES_MIN;
import static dev.balsa.log.snapshots.SnapshotScan.CHUNK_HEAD_BYTES;
import static dev.balsa.log.snapshots.SnapshotScan.read;

import dev.balsa.core.ConfigurationCodec;
import dev.balsa.core.LogId;
import dev.balsa.log.Disk;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads the content of a snapshot file that may be damaged anywhere. An I/O error is thrown as an
 * {@link UncheckedIOException}, so that it is not mistaken for damaged content. Not thread-safe.
 */
public final class ReadableSnapshot {
  /** The number of chunks that are examined to find the layout of a file without a header. */
  private static final int PROBED_CHUNKS = 16;

  private record Layout(int headerBytes, int chunkBytes) {
    long start(long chunk) {
      return headerBytes + chunk * chunkBytes;
    }

    int contentBytes() {
      return chunkBytes - CHUNK_HEAD_BYTES;
    }
  }

  private final Disk.File file;
  private final Checksum checksum;
  private final Layout layout;
  private final long verifiedBytes;

  /**
   * Verifies a file, which must stay open.
   *
   * @param last the snapshot's last entry, according to the file's name
   */
  public ReadableSnapshot(Disk.File file, LogId last) throws IOException {
    this.file = file;
    this.checksum = new Checksum(last.index(), last.term());
    ByteBuffer header = SnapshotScan.readHeader(file);
    this.layout =
        SnapshotHeader.validate(header) == null
            ? new Layout(header.limit(), SnapshotHeader.decode(header).chunkBytes())
            : likeliestLayout();
    long trailerStart = Math.max(0, file.sizeBytes() - SnapshotTrailer.BYTES);
    SnapshotTrailer trailer =
        SnapshotTrailer.decode(read(file, trailerStart, SnapshotTrailer.BYTES), checksum);
    this.verifiedBytes =
        trailer != null && matches(trailer) ? trailer.contentBytes() : bytesInIntactChunks();
  }

  /** Returns the layout under which the most chunks have their number and their full length. */
  private Layout likeliestLayout() throws IOException {
    Layout best = new Layout(SnapshotHeader.BYTES_MIN, SNAPSHOT_CHUNK_BYTES_MAX);
    int matchesMax = 0;
    int headerBytesMax = SnapshotHeader.BYTES_MIN + ConfigurationCodec.BYTES_MAX;
    for (int header = best.headerBytes; header <= headerBytesMax; header += Sectors.SECTOR_BYTES) {
      for (int size = SNAPSHOT_CHUNK_BYTES_MAX; size >= SNAPSHOT_CHUNK_BYTES_MIN; size /= 2) {
        Layout candidate = new Layout(header, size);
        int matches = 0;
        for (int chunk = 0; chunk < PROBED_CHUNKS; chunk++) {
          matches += hasHead(candidate, chunk) ? 1 : 0;
        }
        best = matches > matchesMax ? candidate : best;
        matchesMax = Math.max(matches, matchesMax);
      }
    }
    return best;
  }

  private boolean hasHead(Layout candidate, long chunk) throws IOException {
    long left = file.sizeBytes() - SnapshotTrailer.BYTES - candidate.start(chunk);
    if (left <= CHUNK_HEAD_BYTES) {
      return false;
    }
    ByteBuffer head = read(file, candidate.start(chunk), CHUNK_HEAD_BYTES);
    return head.getLong(8) == chunk
        && head.getInt(4) == Math.min(candidate.chunkBytes, left) - CHUNK_HEAD_BYTES;
  }

  private boolean matches(SnapshotTrailer trailer) {
    CRC32C whole = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(layout.contentBytes());
    for (long at = 0; at < trailer.contentBytes(); at += buffer.capacity()) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), trailer.contentBytes() - at));
      readUnverified(at, buffer);
      whole.update(buffer.flip());
    }
    return (int) whole.getValue() == trailer.wholeChecksum();
  }

  private long bytesInIntactChunks() throws IOException {
    for (long number = 0, bytes = 0; ; number++) {
      ByteBuffer chunk = read(file, layout.start(number), layout.chunkBytes);
      int length = chunk.limit() > CHUNK_HEAD_BYTES ? chunk.getInt(4) : 0;
      if (length <= 0
          || length > chunk.limit() - CHUNK_HEAD_BYTES
          || !SnapshotScan.isChunk(chunk.limit(CHUNK_HEAD_BYTES + length), number, checksum)) {
        return bytes;
      }
      bytes += length;
    }
  }

  /** Returns the size of the file, which exceeds that of the content. */
  public long sizeBytes() throws IOException {
    return file.sizeBytes();
  }

  /** Returns the content up to its first damage. The reader must detect that it is incomplete. */
  public InputStream verifiedContent() {
    return new InputStream() {
      private long position;

      @Override
      public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) {
        int some = (int) Math.min(length, verifiedBytes - position);
        readUnverified(position, ByteBuffer.wrap(bytes, offset, some));
        position += some;
        return some == 0 && length > 0 ? -1 : some;
      }
    };
  }

  /** Fills a buffer from a position in the content, or as far as the file goes. */
  public void readUnverified(long position, ByteBuffer into) {
    try {
      for (long at = position; into.hasRemaining(); ) {
        int offset = (int) (at % layout.contentBytes());
        long start = layout.start(at / layout.contentBytes()) + CHUNK_HEAD_BYTES + offset;
        ByteBuffer part =
            read(file, start, Math.min(into.remaining(), layout.contentBytes() - offset));
        if (!part.hasRemaining()) {
          return;
        }
        at += part.remaining();
        into.put(part);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
