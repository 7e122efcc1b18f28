package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot of the local state. The snapshot takes effect on {@link #commit}; closing the
 * writer earlier deletes the file. Not thread-safe, but may be used concurrently with appends to
 * the log.
 */
public final class SnapshotWriter extends OutputStream {
  private final SnapshotDraft draft;
  private final Checksum checksum;
  private final CRC32C whole = new CRC32C();
  private final ByteBuffer chunk;
  private long position;
  private long contentBytes;
  private long chunks;

  public SnapshotWriter(SnapshotDraft draft, SnapshotHeader header) throws IOException {
    this.draft = draft;
    SnapshotMeta meta = header.meta();
    this.checksum = new Checksum(meta.index(), meta.term());
    this.chunk = ByteBuffer.allocateDirect(header.chunkBytes());
    chunk.position(SnapshotScan.CHUNK_HEAD_BYTES);
    ByteBuffer first = header.encode();
    position = first.limit();
    draft.write(0, first);
  }

  /** Returns the number of content bytes written so far. */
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
   * @throws dev.balsa.log.DiskFullException if the disk is full; the snapshot is aborted and its
   *     file deleted
   * @throws IOException if an I/O error occurs or the writer is closed
   */
  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    draft.rejectIfClosed();
    whole.update(bytes, offset, length);
    contentBytes += length;
    int from = offset;
    while (from < offset + length) {
      int some = Math.min(chunk.remaining(), offset + length - from);
      chunk.put(bytes, from, some);
      from += some;
      if (!chunk.hasRemaining()) {
        writeChunk();
      }
    }
  }

  /**
   * Syncs the bytes written so far. Periodic calls keep the sync in {@link #commit} small, so that
   * it does not delay log syncs.
   *
   * @throws IOException if an I/O error occurs
   */
  public void sync() throws IOException {
    draft.sync();
  }

  /**
   * Syncs and verifies the snapshot, and replaces older snapshots with it. If a newer snapshot
   * exists, this one is deleted instead. It is also deleted if it lists a corrupt file and an
   * intact snapshot of the same entry exists.
   *
   * @throws dev.balsa.log.DiskFullException see {@link #write(byte[], int, int)}
   * @throws dev.balsa.log.CorruptSnapshotException if verification fails; the snapshot does not
   *     take effect
   * @throws dev.balsa.log.ReadBackException if the file cannot be read to verify it
   * @throws IOException if another I/O error occurs; the snapshot may or may not be present after a
   *     restart
   */
  public void commit() throws IOException {
    draft.rejectIfClosed();
    if (chunk.position() > SnapshotScan.CHUNK_HEAD_BYTES) {
      writeChunk();
    }
    SnapshotTrailer end = new SnapshotTrailer(contentBytes, chunks, (int) whole.getValue());
    draft.write(position, end.encode(checksum));
    draft.commit();
  }

  /** Deletes the file unless it was committed. Idempotent. */
  @Override
  public void close() throws IOException {
    draft.close();
  }

  private void writeChunk() throws IOException {
    chunk.flip();
    SnapshotScan.encodeChunkHead(chunk, chunks, checksum);
    int length = chunk.limit();
    draft.write(position, chunk);
    position += length;
    chunks++;
    chunk.clear().position(SnapshotScan.CHUNK_HEAD_BYTES);
  }
}
