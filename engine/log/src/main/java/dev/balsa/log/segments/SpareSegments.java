package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The files of old segments, kept for new ones: their blocks are already allocated. Safe for use by
 * many threads.
 */
final class SpareSegments implements Snapshots.SpareSpace {
  /*
   * A segment becomes a spare under the same conditions under which it could be deleted (decision
   * 0008), and its new name is durable before the next segment follows. When a spare is reused,
   * its temporary name is durable before the first write to it. So after a crash each file is
   * either an unchanged old segment, or has a name that no start reads.
   */
  /** Segments that are freed at once and needed again soon; more would waste space. */
  static final int COUNT_MAX = 4;

  private final Disk disk;
  private final int segmentBytes;
  private final Deque<Long> ids = new ArrayDeque<>();

  private SpareSegments(Disk disk, int segmentBytes) {
    this.disk = disk;
    this.segmentBytes = segmentBytes;
  }

  /** Finds the spares among some files. */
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
   * Deletes spares that cannot be from this log.
   *
   * @param firstSegmentId the log's first segment; its spares have lower numbers
   */
  void sweep(long firstSegmentId) throws IOException {
    for (long id : List.copyOf(ids)) {
      if (id >= firstSegmentId) {
        disk.delete(SegmentHeader.spareName(id));
        ids.remove(id);
      }
    }
  }

  /** Keeps the file of an unneeded segment as a spare, or deletes it. Durable at the return. */
  public synchronized void retire(long id) throws IOException {
    if (ids.size() < COUNT_MAX) {
      disk.rename(SegmentHeader.fileName(id), SegmentHeader.spareName(id));
      ids.addLast(id);
    } else {
      disk.delete(SegmentHeader.fileName(id));
    }
    disk.sync();
  }

  /** Deletes all spares, because their room is needed. */
  @Override
  public synchronized void release() throws IOException {
    while (!ids.isEmpty()) {
      disk.delete(SegmentHeader.spareName(ids.removeFirst()));
    }
  }

  /**
   * Renames a spare for another use, durably.
   *
   * @param name the new name, which must not be that of a segment
   * @return whether there was one
   */
  public synchronized boolean giveTo(String name) throws IOException {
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
