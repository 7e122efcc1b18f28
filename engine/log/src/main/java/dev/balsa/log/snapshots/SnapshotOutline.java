package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a snapshot file that are transferred before the chunks: header, trailer, and table.
 * Not thread-safe.
 */
final class SnapshotOutline {
  /*
   * Each part determines the length of the next. "bytes" holds the parts received so far, with
   * capacity for the rest of the current one. A part is used only after its checksum is verified.
   */
  private final SnapshotMeta meta;
  private final long sizeBytes;
  private final int group;
  private final Checksum checksum;
  private ByteBuffer bytes = ByteBuffer.allocate(SnapshotHeader.BYTES_MIN);
  private @Nullable SnapshotHeader header;
  private int headerBytes;
  private @Nullable SnapshotTrailer end;
  private @Nullable SnapshotLayout layout;

  /**
   * Creates an empty outline.
   *
   * @param meta the expected last entry and configuration
   * @param sizeBytes the expected file size
   * @param group the expected group
   */
  SnapshotOutline(SnapshotMeta meta, long sizeBytes, int group) {
    this.meta = meta;
    this.sizeBytes = sizeBytes;
    this.group = group;
    this.checksum = new Checksum(meta.index(), meta.term());
  }

  boolean isComplete() {
    return layout != null;
  }

  int length() {
    return bytes.position();
  }

  /** Returns the layout of the file. The outline must be complete. */
  SnapshotLayout layout() {
    return Objects.requireNonNull(layout);
  }

  /** Returns the header. The outline must be complete. */
  SnapshotHeader header() {
    return Objects.requireNonNull(header);
  }

  /** Returns the table and the trailer, in file order. The outline must be complete. */
  ByteBuffer tail() {
    ByteBuffer tail = ByteBuffer.allocate(bytes.limit() - headerBytes);
    tail.put(part(headerBytes + SnapshotTrailer.BYTES, bytes.limit()));
    return tail.put(part(headerBytes, headerBytes + SnapshotTrailer.BYTES)).flip();
  }

  /**
   * Consumes bytes until the outline is complete, leaving the rest in the buffer.
   *
   * @throws DamagedSnapshotException if they are not a valid outline of this snapshot
   */
  void consume(ByteBuffer from) throws DamagedSnapshotException {
    while (layout == null && from.hasRemaining()) {
      int some = Math.min(from.remaining(), bytes.remaining());
      bytes.put(from.slice(from.position(), some));
      from.position(from.position() + some);
      if (!bytes.hasRemaining()) {
        partCompleted();
      }
    }
  }

  private void partCompleted() throws DamagedSnapshotException {
    if (header == null) {
      int length = SnapshotHeader.bytes(bytes);
      if (length > bytes.limit()) {
        grow(length);
        return;
      }
      header = readHeader();
      headerBytes = length;
      grow(length + SnapshotTrailer.BYTES);
    } else if (end == null) {
      SnapshotTrailer read = SnapshotTrailer.decode(part(headerBytes, bytes.limit()), checksum);
      long whole =
          read == null ? Long.MAX_VALUE : bytes.limit() + ChunkTable.bytes(read.tableChunks());
      if (read == null || whole > sizeBytes) {
        throw damaged("the trailer is invalid");
      }
      end = read;
      if (read.tableChunks() == 0) {
        readTable(read);
      } else {
        grow((int) whole);
      }
    } else {
      readTable(end);
    }
  }

  private SnapshotHeader readHeader() throws DamagedSnapshotException {
    String complaint = SnapshotHeader.validate(bytes);
    if (complaint != null) {
      throw damaged(complaint);
    }
    SnapshotHeader read = SnapshotHeader.decode(bytes);
    if (!read.meta().equals(meta)) {
      throw damaged("its metadata is " + read.meta() + ", expected " + meta);
    }
    if (read.group() != group) {
      throw damaged("it belongs to group " + read.group() + ", not " + group);
    }
    return read;
  }

  private void readTable(SnapshotTrailer read) throws DamagedSnapshotException {
    ByteBuffer part = part(headerBytes + SnapshotTrailer.BYTES, bytes.limit());
    ChunkTable table = ChunkTable.decode(part, checksum);
    if (table == null) {
      throw damaged("the chunk table does not match its checksum");
    }
    layout = SnapshotLayout.of(headerBytes, header().chunkBytes(), read, table, sizeBytes);
    if (layout == null) {
      throw damaged("its parts do not add up to " + sizeBytes + " bytes");
    }
  }

  private ByteBuffer part(int from, int to) {
    return bytes.slice(from, to - from);
  }

  private void grow(int length) {
    bytes = ByteBuffer.allocate(length).put(bytes.flip());
  }

  private DamagedSnapshotException damaged(String reason) {
    return new DamagedSnapshotException(SnapshotHeader.fileName(meta), 0, reason);
  }
}
