package dev.balsa.groups.journal;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A segment file whose writes become durable through the {@link Journal} once it has its final name
 * and a durable header, by which replay identifies it. Until then, the file is synced directly.
 * Supports one writer thread at a time.
 */
final class JournaledFile implements Disk.File {
  private final Disk.File file;
  private final JournaledDisk disk;
  private final Journal journal;
  private final long segmentId;
  private List<byte[]> unsynced = new ArrayList<>();
  private volatile boolean hasFinalName;
  private boolean hasUnsyncedHeader;

  JournaledFile(Disk.File file, JournaledDisk disk, Journal journal, long segmentId) {
    this.file = file;
    this.disk = disk;
    this.journal = journal;
    this.segmentId = segmentId;
  }

  int group() {
    return disk.group();
  }

  /** Called when the file receives its final name. */
  void markRenamed() {
    hasFinalName = true;
  }

  long segmentId() {
    return segmentId;
  }

  @Override
  public long sizeBytes() throws IOException {
    return file.sizeBytes();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    return file.read(position, into);
  }

  @Override
  public void write(long position, ByteBuffer from) throws IOException {
    ByteBuffer rest = from.duplicate();
    file.write(position, from);
    hasUnsyncedHeader |= position == 0;
    if (!isJournaled()) {
      return;
    }
    for (int at = (int) position; rest.hasRemaining(); ) {
      int length = Math.min(rest.remaining(), journal.recordBytesMax());
      unsynced.add(JournalRecord.payload(group(), segmentId, at, rest, length));
      at += length;
    }
  }

  @Override
  public void sync() throws IOException {
    if (!isJournaled()) {
      file.sync();
      hasUnsyncedHeader = false;
      return;
    }
    List<byte[]> records = unsynced;
    unsynced = new ArrayList<>();
    try {
      journal.write(this, records);
    } catch (DiskFullException full) {
      // The file is preallocated, so syncing it needs no additional space.
      file.sync();
    }
  }

  private boolean isJournaled() {
    return hasFinalName && !hasUnsyncedHeader && disk.isJournaling();
  }

  /** Syncs the underlying file. May be called from any thread. */
  void syncDirectly() throws IOException {
    file.sync();
  }

  /** Closes the file, either now or when the journal no longer needs it. */
  @Override
  public void close() throws IOException {
    if (journal.mayClose(this)) {
      file.close();
    }
  }

  /** Closes the file once the journal no longer needs it. */
  void release() throws IOException {
    file.close();
  }
}
