package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * A pool of old segment files, recycled because their blocks are already allocated. Thread-safe.
 */
final class SpareSegments {
  /*
   * A segment becomes a spare under the same conditions under which it could be deleted
   * (docs/design/storage.md#snapshots), and each rename is durable before the next. When a spare is
   * reused, its temporary name is durable before the first write. After a crash, each file is
   * therefore either an unmodified old segment or has a name that recovery ignores.
   */
  /**
   * Covers the segments that one snapshot frees by default, which are needed again before the next.
   * Its 64 MiB of entries fill more than four, because each batch is padded to a sector, and up to
   * eight if each batch is one entry of 256 bytes.
   */
  static final int COUNT_MAX = 8;

  private final Disk disk;
  private final int segmentBytes;
  private final Deque<Long> ids = new ConcurrentLinkedDeque<>();

  private SpareSegments(Disk disk, int segmentBytes) {
    this.disk = disk;
    this.segmentBytes = segmentBytes;
  }

  /** Finds the spares in a list of file names. */
  public static SpareSegments find(Disk disk, List<String> names, LogSettings settings) {
    SpareSegments spares = new SpareSegments(disk, settings.segmentBytes());
    for (String name : names) {
      if (SegmentHeader.idOfSpare(name) > 0) {
        spares.ids.addLast(SegmentHeader.idOfSpare(name));
      }
    }
    return spares;
  }

  /**
   * Deletes spares that cannot belong to this log.
   *
   * @param firstSegmentId the log's first segment; valid spares have lower numbers
   */
  void sweep(long firstSegmentId) throws IOException {
    for (long id : List.copyOf(ids)) {
      if (id >= firstSegmentId) {
        disk.delete(SegmentHeader.spareName(id));
        ids.remove(id);
      }
    }
  }

  /** Durably turns an obsolete segment into a spare, or deletes it if the pool is full. */
  public synchronized void recycle(long id) throws IOException {
    if (ids.size() < COUNT_MAX) {
      disk.rename(SegmentHeader.fileName(id), SegmentHeader.spareName(id));
      ids.addLast(id);
    } else {
      disk.delete(SegmentHeader.fileName(id));
    }
    disk.sync();
  }

  /** Returns the size of all spares, without waiting for a sync that holds the monitor. */
  long bytes() {
    return (long) ids.size() * segmentBytes;
  }

  /** Deletes all spares to free disk space. */
  synchronized void release() throws IOException {
    while (!ids.isEmpty()) {
      disk.delete(SegmentHeader.spareName(ids.removeFirst()));
    }
  }

  /**
   * Durably renames a spare for reuse.
   *
   * @param name the new name, which must not be a segment name
   * @return whether a spare was available
   */
  public synchronized boolean reuseAs(String name) throws IOException {
    while (!ids.isEmpty()) {
      String spare = SegmentHeader.spareName(ids.removeFirst());
      long sizeBytes;
      try (Disk.File file = disk.open(spare)) {
        sizeBytes = file.sizeBytes();
      }
      if (sizeBytes == segmentBytes) {
        disk.rename(spare, name);
        disk.sync();
        return true;
      }
      disk.delete(spare);
    }
    return false;
  }
}
