package dev.balsa.log.snapshots;

import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a snapshot file, verifying all data before returning it. Not thread-safe. */
public final class SnapshotScan {
  /*
   * The header is followed by the chunks and a trailer. Each chunk except the last has
   * header.chunkBytes() bytes. Chunk layout, big-endian: 0 checksum of the rest, 4 content length,
   * 8 zero-based chunk number, 16 content. Checksums are seeded with the index and term, so that a
   * misplaced chunk or one from another snapshot fails verification. They exclude the owner, so
   * that chunks can be transferred unchanged.
   */
  static final int CHUNK_HEAD_BYTES = 16;

  private final String name;
  private final Disk.File file;
  private final SnapshotHeader header;
  private final Checksum checksum;
  private final ByteBuffer first;
  private final ByteBuffer end;
  private final long chunksEnd;
  private final long chunks;
  private final int wholeChecksum;
  private final ByteBuffer chunk;
  private long chunkNumber = -1;

  /** Reads the trailer. */
  private SnapshotScan(String name, Disk.File file, ByteBuffer first, SnapshotHeader header)
      throws IOException {
    this.name = name;
    this.file = file;
    this.first = first;
    this.header = header;
    this.checksum = new Checksum(header.meta().index(), header.meta().term());
    this.chunksEnd = Math.max(first.limit(), file.sizeBytes() - SnapshotTrailer.BYTES);
    this.end = read(file, chunksEnd, SnapshotTrailer.BYTES);
    long chunksBytes = chunksEnd - first.limit();
    this.chunks = Math.ceilDiv(chunksBytes, header.chunkBytes());
    SnapshotTrailer trailer = SnapshotTrailer.decode(end, checksum);
    if (trailer == null
        || trailer.chunks() != chunks
        || trailer.contentBytes() != chunksBytes - chunks * CHUNK_HEAD_BYTES) {
      throw corrupt(chunksEnd, "the trailer is missing or invalid");
    }
    this.wholeChecksum = trailer.wholeChecksum();
    this.chunk = ByteBuffer.allocate((int) Math.min(header.chunkBytes(), chunksBytes));
  }

  /**
   * Reads everything except the chunks.
   *
   * @param settings the required owner, or null to accept any
   * @throws CorruptSnapshotException if a part is corrupt, or the owner does not match
   */
  public static SnapshotScan of(String name, Disk.File file, @Nullable LogSettings settings)
      throws IOException {
    ByteBuffer first = readHeader(file);
    String complaint = SnapshotHeader.validate(first);
    if (complaint != null) {
      throw new CorruptSnapshotException(name, 0, complaint);
    }
    SnapshotHeader header = SnapshotHeader.decode(first);
    if (settings != null && header.owner() != settings.owner()) {
      throw new CorruptSnapshotException(
          name,
          0,
          String.format(
              "it was written by data directory %016x, but this is %016x",
              header.owner(), settings.owner()));
    }
    return new SnapshotScan(name, file, first, header);
  }

  static ByteBuffer readHeader(Disk.File file) throws IOException {
    ByteBuffer first = read(file, 0, SnapshotHeader.BYTES_MIN);
    int headerBytes = SnapshotHeader.bytes(first);
    return headerBytes > SnapshotHeader.BYTES_MIN ? read(file, 0, headerBytes) : first;
  }

  /** Returns the header. */
  public SnapshotHeader header() {
    return header;
  }

  /** Returns the size of the file. */
  public long sizeBytes() {
    return chunksEnd + SnapshotTrailer.BYTES;
  }

  long chunks() {
    return chunks;
  }

  /**
   * Verifies the whole file.
   *
   * @throws CorruptSnapshotException at the first corruption
   */
  public void checkAll() throws IOException {
    CRC32C whole = new CRC32C();
    for (long number = 0; number < chunks(); number++) {
      whole.update(content(number));
    }
    checkWhole(whole);
  }

  /**
   * Verifies the checksum of the entire content.
   *
   * @throws CorruptSnapshotException if it differs from the one in the trailer
   */
  void checkWhole(CRC32C whole) throws CorruptSnapshotException {
    if ((int) whole.getValue() != wholeChecksum) {
      throw corrupt(sizeBytes() - SnapshotTrailer.BYTES, "the content does not match its checksum");
    }
  }

  /**
   * Returns the content of a chunk. The buffer is valid until the next call.
   *
   * @throws CorruptSnapshotException if the chunk is corrupt
   */
  ByteBuffer content(long number) throws IOException {
    ByteBuffer whole = chunk(number).duplicate();
    return whole.position(CHUNK_HEAD_BYTES);
  }

  /**
   * Returns the verified bytes from an offset to the end of its part or chunk. The buffer is valid
   * until the next call.
   *
   * @param position less than the file size
   * @throws CorruptSnapshotException if the bytes are corrupt
   */
  ByteBuffer rawFrom(long position) throws IOException {
    if (position < first.limit()) {
      return first.duplicate().position((int) position);
    }
    if (position >= chunksEnd) {
      return end.duplicate().position((int) (position - chunksEnd));
    }
    long offset = position - first.limit();
    ByteBuffer whole = chunk(offset / header.chunkBytes()).duplicate();
    return whole.position((int) (offset % header.chunkBytes()));
  }

  /** Encodes the header of a chunk whose content follows it in the buffer, up to the limit. */
  static void encodeChunkHead(ByteBuffer chunk, long number, Checksum checksum) {
    chunk.putInt(4, chunk.limit() - CHUNK_HEAD_BYTES).putLong(8, number);
    chunk.putInt(0, checksum.of(chunk, Integer.BYTES, chunk.limit()));
  }

  private ByteBuffer chunk(long number) throws IOException {
    if (number != chunkNumber) {
      chunkNumber = -1;
      long start = first.limit() + number * header.chunkBytes();
      int length = (int) Math.min(header.chunkBytes(), chunksEnd - start);
      chunk.clear().limit(length);
      file.read(start, chunk);
      if (chunk.hasRemaining() || !isChunk(chunk, number, checksum)) {
        throw corrupt(start, "chunk " + number + " does not match its checksum");
      }
      chunk.flip();
      chunkNumber = number;
    }
    return chunk;
  }

  /** Returns whether a buffer holds exactly the chunk with the given number, up to its limit. */
  static boolean isChunk(ByteBuffer chunk, long number, Checksum checksum) {
    return chunk.limit() > CHUNK_HEAD_BYTES
        && chunk.getInt(4) == chunk.limit() - CHUNK_HEAD_BYTES
        && chunk.getLong(8) == number
        && chunk.getInt(0) == checksum.of(chunk, Integer.BYTES, chunk.limit());
  }

  static ByteBuffer read(Disk.File file, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    file.read(position, bytes);
    return bytes.flip();
  }

  private CorruptSnapshotException corrupt(long offset, String reason) {
    return new CorruptSnapshotException(name, offset, reason);
  }
}
