package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot of this member's own state. It is valid after {@link #commit}; closing it
 * before deletes the file. For one thread, which need not be the one that appends to the log.
 */
public final class SnapshotWriter extends OutputStream {
  private final SnapshotDraft draft;
  private final SnapshotMeta meta;
  private final Checksum checksum;
  private final CRC32C whole = new CRC32C();
  private final ByteBuffer chunk;
  private final int fingerprintsMax;
  private final ContentChunker chunker;
  private final Fingerprint fingerprint = new Fingerprint();
  private final ChunkTable table = new ChunkTable();
  private long position;
  private long contentBytes;
  private long chunks;

  public SnapshotWriter(SnapshotDraft draft, SnapshotHeader header, int fingerprintsMax)
      throws IOException {
    this.draft = draft;
    this.meta = header.meta();
    this.checksum = new Checksum(meta.index(), meta.term());
    this.fingerprintsMax = fingerprintsMax;
    this.chunker = new ContentChunker(header.chunkBytes() - SnapshotScan.CHUNK_HEAD_BYTES);
    this.chunk = ByteBuffer.allocateDirect(header.chunkBytes());
    chunk.position(SnapshotScan.CHUNK_HEAD_BYTES);
    ByteBuffer first = header.encode();
    position = first.limit();
    draft.write(0, first);
  }

  /** The snapshot's last entry, and the configuration there. */
  public SnapshotMeta meta() {
    return meta;
  }

  /** Bytes of content written so far. */
  public long contentBytes() {
    return contentBytes;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  /**
   * Writes the next bytes of the content.
   *
   * @throws DiskFullException if there is no room; the snapshot is then given up and its file
   *     deleted
   * @throws IOException if the disk fails, or the writer was closed
   */
  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    draft.refuseIfClosed();
    whole.update(bytes, offset, length);
    contentBytes += length;
    int from = offset;
    while (from < offset + length) {
      int some = Math.min(chunk.remaining(), offset + length - from);
      if (cutsByContent()) {
        some = chunker.take(bytes, from, from + some);
      }
      chunk.put(bytes, from, some);
      from += some;
      if (!chunk.hasRemaining() || (cutsByContent() && chunker.isCut())) {
        writeChunk();
      }
    }
  }

  /**
   * Makes the bytes durable that were written so far. So {@link #commit} has little left to sync,
   * and the syncs of the log never wait long.
   *
   * @throws IOException if the disk fails
   */
  public void sync() throws IOException {
    draft.sync();
  }

  /**
   * Makes the snapshot durable, reads it back, and replaces older ones with it. If a newer one
   * exists by now, this one is deleted instead.
   *
   * @throws DiskFullException as {@link #write(byte[], int, int)}
   * @throws DamagedSnapshotException if the disk returns other bytes; the snapshot is not valid
   *     then
   * @throws IOException if the disk fails; the snapshot may be valid or not after the next start
   */
  public void commit() throws IOException {
    draft.refuseIfClosed();
    if (chunk.position() > SnapshotScan.CHUNK_HEAD_BYTES) {
      writeChunk();
    }
    SnapshotEnd end = new SnapshotEnd(contentBytes, chunks, (int) whole.getValue(), table.size());
    ByteBuffer last = table.encode(checksum);
    int tableBytes = last.remaining();
    if (tableBytes > 0) {
      draft.write(position, last);
    }
    draft.write(position + tableBytes, end.encode(checksum));
    draft.commit();
  }

  /** Deletes the file, unless it was committed. Idempotent. */
  @Override
  public void close() throws IOException {
    draft.close();
  }

  private boolean cutsByContent() {
    return table.size() < fingerprintsMax;
  }

  private void writeChunk() throws IOException {
    chunk.flip();
    if (cutsByContent()) {
      ByteBuffer content = chunk.duplicate().position(SnapshotScan.CHUNK_HEAD_BYTES);
      table.add(content.remaining(), fingerprint.of(content));
    }
    SnapshotScan.encodeChunkHead(chunk, chunks, checksum);
    int length = chunk.limit();
    draft.write(position, chunk);
    position += length;
    chunks++;
    chunk.clear().position(SnapshotScan.CHUNK_HEAD_BYTES);
  }
}
