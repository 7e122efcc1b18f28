package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Reads a durable snapshot, whose file stays until this is closed. Returns only verified data. For
 * one thread at a time.
 */
public final class SnapshotReader implements Closeable {
  private final Snapshots snapshots;
  private final SnapshotScan scan;
  private final Disk.File file;
  private boolean closed;

  public SnapshotReader(Snapshots snapshots, SnapshotScan scan, Disk.File file) {
    this.snapshots = snapshots;
    this.scan = scan;
    this.file = file;
  }

  /** The snapshot's last entry, and the configuration there. */
  public SnapshotMeta meta() {
    return scan.header().meta();
  }

  /** The length of the file. */
  public long sizeBytes() {
    return scan.sizeBytes();
  }

  /**
   * Length of the outline, the bytes that are sent first. With them a {@link SnapshotReceiver}
   * knows which chunks it lacks.
   */
  public long outlineBytes() {
    return scan.layout().outlineBytes();
  }

  /**
   * Reads bytes of the file for a {@link SnapshotReceiver} on another member, in the order in which
   * they are sent.
   *
   * @param position position in this order, in bytes
   * @return number of bytes read: a full buffer, or fewer at the end; 0 after it
   * @throws IllegalArgumentException if the position is negative
   * @throws DamagedSnapshotException if a chunk with these bytes has changed
   * @throws IOException if the disk fails
   */
  public int read(long position, ByteBuffer into) throws IOException {
    if (position < 0) {
      throw new IllegalArgumentException("no byte has position " + position);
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

  /** The scan of the file, to copy chunks of it. */
  public SnapshotScan scan() {
    return scan;
  }

  /**
   * The content of the snapshot, from its start. Reading throws {@link DamagedSnapshotException} at
   * a damaged chunk, and at the end if the checksum of the whole content is wrong. So use the
   * content only after the stream has ended without an exception.
   */
  public InputStream content() {
    return content(scan);
  }

  /** As {@link #content()}, of a file that belongs to no open log. */
  public static InputStream content(SnapshotScan scan) {
    return new Content(scan);
  }

  /**
   * Closes the snapshot. If a newer one has replaced it, its file is deleted. Idempotent.
   *
   * @throws IOException if the disk fails
   */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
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
