package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.ReadBackException;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.disk.SpaceClaim;
import dev.balsa.log.statefiles.FileList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot file under construction. It has a temporary name until it is complete, durable, and
 * verified, so a crash leaves either a complete snapshot or none. Not thread-safe.
 */
public final class SnapshotDraft {
  private final Snapshots snapshots;
  private final Disk disk;
  private final LogSettings settings;
  private final String name;
  private final SnapshotMeta meta;
  private final Disk.File file;
  private final SpaceClaim space;
  private final AtomicLong writtenBytes = new AtomicLong();
  private @Nullable FileList files;
  private boolean closed;

  /**
   * Creates the file.
   *
   * @throws DiskFullException if the disk is full
   */
  SnapshotDraft(
      Snapshots snapshots,
      Disk disk,
      LogSettings settings,
      String name,
      SnapshotMeta meta,
      SpaceClaim space)
      throws IOException {
    this.snapshots = snapshots;
    this.disk = disk;
    this.settings = settings;
    this.name = name;
    this.meta = meta;
    this.space = space;
    try {
      this.file = space.allocate(() -> disk.create(name));
    } catch (DiskFullException full) {
      throw noSpace(full);
    }
  }

  /** Sets the snapshot's files, which must be durable and pinned until it is committed. */
  void setFiles(@Nullable FileList list) {
    files = list;
  }

  /** May be called from any thread. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  /** May be called from any thread. */
  SpaceClaim space() {
    return space;
  }

  /**
   * Writes bytes at a position.
   *
   * @throws DiskFullException if the disk is full; the file is closed and deleted
   */
  void write(long position, ByteBuffer bytes) throws IOException {
    int start = bytes.position();
    try {
      space.allocate(() -> {
        file.write(position, bytes.position(start));
        return bytes;
      });
    } catch (DiskFullException full) {
      close();
      throw noSpace(full);
    }
    writtenBytes.addAndGet(bytes.limit() - (long) start);
  }

  void sync() throws IOException {
    rejectIfClosed();
    file.sync();
  }

  /** Syncs and verifies the file, then renames it to its final name. */
  void commit() throws IOException {
    file.sync();
    long sizeBytes;
    try {
      sizeBytes = verify();
    } catch (CorruptSnapshotException | UnsupportedFormatException invalid) {
      throw invalid;
    } catch (IOException e) {
      throw new ReadBackException(name, e);
    }
    closed = true;
    try {
      file.close();
      snapshots.install(name, meta, sizeBytes, files, space);
    } finally {
      snapshots.closed(this);
    }
  }

  /** Reads the whole file, and returns its size. */
  private long verify() throws IOException {
    SnapshotScan scan = SnapshotScan.of(name, file, settings);
    if (!scan.header().meta().equals(meta)) {
      throw new CorruptSnapshotException(name, 0, "its metadata does not match " + meta);
    }
    if (scan.header().hasFiles() != (files != null)) {
      throw new CorruptSnapshotException(name, 0, "its header does not match its list of files");
    }
    scan.checkAll();
    return scan.sizeBytes();
  }

  /** Deletes the file, unless it was committed. */
  void close() throws IOException {
    if (!closed) {
      closed = true;
      snapshots.closed(this);
      file.close();
      disk.delete(name);
    }
  }

  /** Throws if the snapshot was committed or aborted. */
  void rejectIfClosed() throws IOException {
    if (closed) {
      throw new IOException(SnapshotHeader.fileName(meta) + " was already committed or aborted");
    }
  }

  private DiskFullException noSpace(DiskFullException full) {
    return new DiskFullException(
        "No space for "
            + SnapshotHeader.fileName(meta)
            + ": only "
            + writtenBytes.get()
            + " bytes could be written. Free some disk space; no durable data was lost, "
            + "and the snapshot will be retried.",
        full);
  }
}
