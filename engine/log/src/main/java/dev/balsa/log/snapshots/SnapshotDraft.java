package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An unfinished snapshot file. Until it is complete, durable and read back it has a temporary name,
 * so that a crash leaves either no new snapshot or a complete one. For one thread.
 */
public final class SnapshotDraft {
  private final Snapshots snapshots;
  private final Disk disk;
  private final LogSettings settings;
  private final String name;
  private final SnapshotMeta meta;
  private final Disk.File file;
  private long writtenBytes;
  private boolean closed;

  /**
   * Creates the file.
   *
   * @throws DiskFullException if there is no room
   */
  public SnapshotDraft(
      Snapshots snapshots, Disk disk, LogSettings settings, String name, SnapshotMeta meta)
      throws IOException {
    this.snapshots = snapshots;
    this.disk = disk;
    this.settings = settings;
    this.name = name;
    this.meta = meta;
    try {
      this.file = disk.create(name);
    } catch (DiskFullException full) {
      throw noRoom(full);
    }
  }

  /**
   * Writes bytes at a position.
   *
   * @throws DiskFullException if there is no room; the file is then closed and deleted
   */
  void write(long position, ByteBuffer bytes) throws IOException {
    long end = position + bytes.remaining();
    try {
      file.write(position, bytes);
    } catch (DiskFullException full) {
      close();
      throw noRoom(full);
    }
    writtenBytes = Math.max(writtenBytes, end);
  }

  /** Makes the written bytes durable. */
  void sync() throws IOException {
    refuseIfClosed();
    file.sync();
  }

  /**
   * Reads the file, which must have its header, table and end.
   *
   * @throws DamagedSnapshotException if these have changed
   */
  SnapshotScan scan() throws IOException {
    return SnapshotScan.of(name, file, settings);
  }

  /** Makes the file durable, checks it completely and gives it its final name. */
  void commit() throws IOException {
    file.sync();
    SnapshotScan scan = scan();
    if (!scan.header().meta().equals(meta)) {
      throw new DamagedSnapshotException(name, 0, "it is not of " + meta);
    }
    scan.checkAll();
    closed = true;
    file.close();
    snapshots.install(name, meta, scan.sizeBytes());
  }

  /** Deletes the file, unless it was committed. */
  void close() throws IOException {
    if (!closed) {
      closed = true;
      file.close();
      disk.delete(name);
    }
  }

  /** Fails if the snapshot was committed or given up. */
  void refuseIfClosed() throws IOException {
    if (closed) {
      throw new IOException(SnapshotHeader.fileName(meta) + " was committed or given up before");
    }
  }

  private DiskFullException noRoom(DiskFullException full) throws IOException {
    snapshots.makeRoom();
    return new DiskFullException(
        "No room for "
            + SnapshotHeader.fileName(meta)
            + ": the disk took "
            + writtenBytes
            + " bytes of it. Free some space; nothing that was durable is lost, and another"
            + " snapshot is taken later.",
        full);
  }
}
