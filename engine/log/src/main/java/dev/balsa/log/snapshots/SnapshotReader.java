package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.Disk;
import dev.balsa.log.statefiles.PinnedFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Reads a durable snapshot and returns only verified data. The file is retained until the reader is
 * closed. Not thread-safe.
 */
public final class SnapshotReader implements Closeable {
  private final Snapshots snapshots;
  private final SnapshotScan scan;
  private final Disk.File file;
  private final PinnedFiles files;
  private boolean closed;

  SnapshotReader(Snapshots snapshots, SnapshotScan scan, Disk.File file, PinnedFiles files) {
    this.snapshots = snapshots;
    this.scan = scan;
    this.file = file;
    this.files = files;
  }

  /** Returns whether the snapshot has a list of state files, which may be empty. */
  public boolean hasFiles() {
    return scan.header().hasFiles();
  }

  /** Returns the state files, which are pinned until this reader is closed. */
  public PinnedFiles files() {
    return files;
  }

  /** Returns the snapshot's last entry and the configuration at that entry. */
  public SnapshotMeta meta() {
    return scan.header().meta();
  }

  /** Returns the size of the file. */
  public long sizeBytes() {
    return scan.sizeBytes();
  }

  /**
   * Reads the bytes of the file, for a {@link SnapshotReceiver} on another member.
   *
   * @return the number of bytes read, which fills the buffer except at the end; 0 past the end
   * @throws IllegalArgumentException if the position is negative
   * @throws dev.balsa.log.CorruptSnapshotException if a chunk in the range is corrupt
   * @throws IOException if an I/O error occurs
   */
  public int read(long position, ByteBuffer into) throws IOException {
    if (position < 0) {
      throw new IllegalArgumentException("negative position: " + position);
    }
    int total = 0;
    while (into.hasRemaining() && position + total < scan.sizeBytes()) {
      ByteBuffer some = scan.rawFrom(position + total);
      int length = Math.min(some.remaining(), into.remaining());
      into.put(some.limit(some.position() + length));
      total += length;
    }
    return total;
  }

  /**
   * Returns a stream of the snapshot's content. The stream throws {@link
   * dev.balsa.log.CorruptSnapshotException} at a corrupt chunk, or at the end if the overall
   * checksum does not match, so the content must not be trusted until the end of the stream is
   * reached.
   */
  public InputStream content() {
    return content(scan);
  }

  /** Like {@link #content()}, but for a file that does not belong to an open log. */
  public static InputStream content(SnapshotScan scan) {
    return new Content(scan);
  }

  /**
   * Closes the reader, and deletes the file if a newer snapshot has replaced it. Idempotent.
   *
   * @throws IOException if an I/O error occurs
   */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      files.close();
      file.close();
      snapshots.release(meta());
    }
  }

  private static final class Content extends InputStream {
    private final SnapshotScan scan;
    private final CRC32C whole = new CRC32C();
    private long number;
    private int taken;
    private boolean ended;

    private Content(SnapshotScan scan) {
      this.scan = scan;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, bytes.length);
      if (length == 0) {
        return 0;
      }
      if (number == scan.chunks()) {
        if (!ended) {
          scan.checkWhole(whole);
          ended = true;
        }
        return -1;
      }
      ByteBuffer content = scan.content(number);
      content.position(content.position() + taken);
      int some = Math.min(length, content.remaining());
      content.get(bytes, offset, some);
      whole.update(bytes, offset, some);
      taken += some;
      if (!content.hasRemaining()) {
        number++;
        taken = 0;
      }
      return some;
    }
  }
}
