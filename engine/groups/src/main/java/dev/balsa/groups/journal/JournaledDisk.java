package dev.balsa.groups.journal;

import dev.balsa.log.Disk;
import dev.balsa.log.segments.NewSegment;
import dev.balsa.log.segments.SegmentHeader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of one group. Writes to the segments of its log become durable in a {@link Journal}
 * that many groups share; all other operations go to the disk.
 */
final class JournaledDisk implements Disk {
  private final Disk disk;
  private final Journal journal;
  private final int group;

  private volatile boolean begun;

  /** The segment that is being prepared and does not have its final name yet. */
  private volatile @Nullable JournaledFile preparing;

  JournaledDisk(Disk disk, Journal journal, int group) {
    this.disk = disk;
    this.journal = journal;
    this.group = group;
  }

  /**
   * Starts journaling once the log is open. Earlier writes are synced directly to the log's files.
   */
  void begin() {
    begun = true;
  }

  /** Returns whether segment writes go through the journal. */
  boolean isJournaling() {
    return begun;
  }

  int group() {
    return group;
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public Disk.File create(String name) throws IOException {
    return wrapped(name, disk.create(name));
  }

  @Override
  public Disk.File open(String name) throws IOException {
    return disk.open(name);
  }

  @Override
  public Disk.File openForWriting(String name) throws IOException {
    return wrapped(name, disk.openForWriting(name));
  }

  /** Only new segments are written after startup; see {@link NewSegment}. */
  private Disk.File wrapped(String name, Disk.File file) {
    if (!SegmentHeader.isNew(name)) {
      return file;
    }
    JournaledFile segment = new JournaledFile(file, this, journal, SegmentHeader.idOfNew(name));
    preparing = segment;
    return segment;
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
    forget(from);
    JournaledFile segment = preparing;
    if (segment != null && SegmentHeader.idOfNew(from) == segment.segmentId()) {
      segment.markRenamed();
      preparing = null;
    }
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
    forget(name);
  }

  /** The journal treats a renamed segment as deleted. */
  private void forget(String name) throws IOException {
    if (SegmentHeader.idOf(name) > 0) {
      journal.forget(group, SegmentHeader.idOf(name));
    }
  }

  @Override
  public void sync() throws IOException {
    disk.sync();
  }

  @Override
  public long freeBytes() throws IOException {
    return disk.freeBytes();
  }

  @Override
  public String toString() {
    return disk.toString();
  }
}
