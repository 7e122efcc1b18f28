package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.statefiles.FileList;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot file from another member, in order. The snapshot takes effect on {@link
 * #commit}; closing the receiver earlier deletes the file. An interrupted transfer can resume at
 * {@link #position} until this process exits. Not thread-safe.
 */
public final class SnapshotReceiver implements Closeable {
  private final SnapshotDraft draft;
  private final SnapshotMeta meta;
  private final long sizeBytes;
  private final LogSettings settings;

  /** The header is collected in memory, because its owner must be replaced. */
  private ByteBuffer header = ByteBuffer.allocate(SnapshotHeader.BYTES_MIN);

  private long position;

  SnapshotReceiver(SnapshotDraft draft, SnapshotMeta meta, long sizeBytes, LogSettings settings) {
    this.draft = draft;
    this.meta = meta;
    this.sizeBytes = sizeBytes;
    this.settings = settings;
  }

  /** Returns the size of the complete file. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the offset of the next expected byte. */
  public long position() {
    return position;
  }

  /** Returns whether the file is complete. */
  public boolean isComplete() {
    return position == sizeBytes;
  }

  /**
   * Writes the next bytes.
   *
   * @param at the offset of the buffer's first byte; must equal {@link #position}
   * @throws IllegalArgumentException if the offset is wrong or the bytes extend past the end of the
   *     file
   * @throws CorruptSnapshotException if the bytes are the start of a different snapshot
   * @throws dev.balsa.log.DiskFullException if the disk is full; the snapshot is aborted and its
   *     file deleted
   * @throws IOException if an I/O error occurs or the receiver is closed
   */
  public void write(long at, ByteBuffer bytes) throws IOException {
    draft.rejectIfClosed();
    if (at != position || bytes.remaining() > sizeBytes - position) {
      throw new IllegalArgumentException(
          bytes.remaining()
              + " bytes at "
              + at
              + " do not fit at the expected position "
              + position
              + " in a snapshot of "
              + sizeBytes
              + " bytes");
    }
    while (header.hasRemaining() && bytes.hasRemaining()) {
      int length = Math.min(header.remaining(), bytes.remaining());
      header.put(bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      position += length;
      if (!header.hasRemaining()) {
        extendOrWriteHeader();
      }
    }
    int length = bytes.remaining();
    if (length > 0) {
      draft.write(position, bytes);
      position += length;
    }
  }

  private void extendOrWriteHeader() throws IOException {
    int length = SnapshotHeader.bytes(header);
    if (length > header.limit()) {
      header = ByteBuffer.allocate(length).put(header.flip());
      return;
    }
    String problem = SnapshotHeader.validate(header);
    if (problem != null) {
      throw abort(problem);
    }
    SnapshotHeader received = SnapshotHeader.decode(header);
    if (!received.meta().equals(meta)) {
      throw abort("its metadata is " + received.meta() + ", expected " + meta);
    }
    draft.write(0, received.withOwner(settings.owner()).encode());
  }

  private CorruptSnapshotException abort(String problem) throws IOException {
    draft.close();
    return new CorruptSnapshotException(SnapshotHeader.fileName(meta), 0, problem);
  }

  /** Like {@link #commit(FileList)}, for a snapshot that has no state files. */
  public void commit() throws IOException {
    commit(/* list= */ null);
  }

  /**
   * Verifies and syncs the file, and replaces older snapshots with it. If a newer snapshot exists,
   * this one is deleted instead.
   *
   * @param list the state files, which must be durable and pinned, or null if there are none
   * @throws IllegalStateException if bytes are missing
   * @throws CorruptSnapshotException if the file is corrupt; the transfer must be restarted
   * @throws dev.balsa.log.ReadBackException if the file cannot be read to verify it
   * @throws IOException if another I/O error occurs; the snapshot may or may not be present after a
   *     restart
   */
  public void commit(@Nullable FileList list) throws IOException {
    draft.rejectIfClosed();
    if (!isComplete()) {
      throw new IllegalStateException(
          "only " + position + " of " + sizeBytes + " bytes of the snapshot are present");
    }
    draft.setFiles(list);
    draft.commit();
  }

  /** Deletes the file unless it was committed. Idempotent. */
  @Override
  public void close() throws IOException {
    draft.close();
  }
}
