package dev.balsa.log.segments;

import dev.balsa.core.Entry;
import dev.balsa.core.LogId;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** The durable entries of a log and their file locations. Thread-safe. */
final class DurableEntries {
  /*
   * Synced bytes are never rewritten, so files are read without locking. The lock guards only the
   * offset index and the entry cache.
   */
  private final Object lock = new Object();
  private final EntryIndex index;
  private final RecentEntries recentEntries;
  private LogId start;
  private long neededSegmentId;

  DurableEntries(Replay replay, long firstSegmentId) {
    this.index = replay.index();
    this.recentEntries = replay.recentEntries();
    this.start = replay.start();
    this.neededSegmentId = start.index() == 0 ? firstSegmentId : index.neededSegmentId();
  }

  /** Adds the entries of synced batches. */
  public void publish(List<Batch> batches) {
    synchronized (lock) {
      for (Batch batch : batches) {
        publish(batch);
      }
    }
  }

  /** See {@link SegmentedLog#read}. */
  public List<Entry> read(Disk disk, long owner, long fromIndex, long toIndex, int bytesMax)
      throws IOException {
    EntryReader reader;
    synchronized (lock) {
      if (fromIndex > index.lastIndex() || fromIndex <= index.startIndex()) {
        return List.of();
      }
      if (recentEntries.contains(fromIndex)) {
        return recentEntries.from(fromIndex, toIndex, bytesMax);
      }
      reader = EntryReader.of(index.partOf(fromIndex), fromIndex, toIndex, bytesMax, owner);
    }
    try {
      return reader.read(disk);
    } catch (NoSuchFileException | CorruptLogException e) {
      // The file of an obsolete segment may have been deleted or recycled.
      synchronized (lock) {
        if (fromIndex <= index.startIndex()) {
          return List.of();
        }
      }
      throw e;
    }
  }

  /** See {@link SegmentedLog#applied}. */
  public void applied(long upToIndex) {
    synchronized (lock) {
      recentEntries.applied(upToIndex);
    }
  }

  /** See {@link SegmentedLog#discardableIndex}. */
  public long discardableIndex(long upToIndex, long bytesKept) {
    synchronized (lock) {
      if (upToIndex <= index.startIndex()) {
        return upToIndex;
      }
      return index.indexRetaining(bytesKept, Math.min(upToIndex, index.lastIndex()));
    }
  }

  /** Returns the approximate number of file bytes after the entry at an index. */
  long bytesAfter(long entryIndex) {
    synchronized (lock) {
      return index.bytesAfter(entryIndex);
    }
  }

  public LogId start() {
    synchronized (lock) {
      return start;
    }
  }

  /** Returns the last index, or the start index if the log is empty. */
  public long lastIndex() {
    synchronized (lock) {
      return index.lastIndex();
    }
  }

  /** Returns the first segment that the log still needs. */
  public long neededSegmentId() {
    synchronized (lock) {
      return neededSegmentId;
    }
  }

  /** See {@link SegmentedLog#openSegmentId}. */
  public long openSegmentId() {
    synchronized (lock) {
      return index.openSegmentId();
    }
  }

  private void publish(Batch batch) {
    if (batch.opens() != null) {
      index.begin(batch.segmentId());
    }
    int next = 0;
    for (Batch.Start start : batch.starts()) {
      publishEntries(batch, next, start.entriesBefore());
      next = start.entriesBefore();
      publish(start);
    }
    publishEntries(batch, next, batch.entries().size());
  }

  private void publish(Batch.Start moved) {
    start = moved.start();
    long startIndex = start.index();
    if (moved.resets()) {
      index.reset(startIndex);
      recentEntries.reset();
    } else {
      index.discard(startIndex);
      recentEntries.discard(startIndex);
    }
    neededSegmentId = index.neededSegmentId();
  }

  private void publishEntries(Batch batch, int from, int to) {
    List<Entry> entries = batch.entries();
    for (int i = from; i < to; i++) {
      index.add(entries.get(i).index(), batch.offsetOf(i));
      recentEntries.add(entries.get(i));
    }
  }
}
