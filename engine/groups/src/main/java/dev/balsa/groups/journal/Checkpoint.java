package dev.balsa.groups.journal;

import dev.balsa.core.Configuration;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotWriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Syncs the segment files that have writes in the journal, a few per commit, and then removes those
 * writes from the journal. {@link #step} is confined to the committing thread; the other methods
 * are thread-safe.
 */
final class Checkpoint {
  /** The number of journal segments that triggers a checkpoint. */
  static final int SEGMENTS = 4;

  /** A checkpoint is paced to finish within 1/PACE of the interval between checkpoints. */
  private static final int PACE = 2;

  /** A placeholder that snapshots require. It is never read. */
  private static final Configuration NONE = new Configuration(List.of(1L));

  private final SegmentedLog log;
  private final long intervalBytes;

  private final Set<JournaledFile> unsynced = new LinkedHashSet<>();

  private final Set<JournaledFile> closed = new HashSet<>();
  private final ArrayDeque<JournaledFile> queue = new ArrayDeque<>();
  private @Nullable JournaledFile syncing;
  private LogId target = LogId.ORIGIN;
  private long bytes;
  private long bytesPerFile;
  private long credit;

  Checkpoint(SegmentedLog log, int segmentBytes, long bytes) {
    this.log = log;
    this.intervalBytes = (long) SEGMENTS * segmentBytes;
    this.bytes = bytes;
  }

  /** Records that the journal contains writes to the file. */
  void markDirty(JournaledFile file) {
    synchronized (unsynced) {
      unsynced.add(file);
    }
  }

  /** Returns whether the owner may close the file now. If not, the checkpoint closes it later. */
  boolean mayClose(JournaledFile file) {
    synchronized (unsynced) {
      if (unsynced.contains(file) || syncing == file) {
        closed.add(file);
        return false;
      }
      return true;
    }
  }

  /** Stops tracking a deleted segment, which no longer needs a sync. */
  void forget(int group, long segmentId) throws IOException {
    JournaledFile found = null;
    synchronized (unsynced) {
      for (JournaledFile file : unsynced) {
        if (file.group() == group && file.segmentId() == segmentId) {
          found = file;
        }
      }
      if (found == null) {
        return;
      }
      unsynced.remove(found);
      if (syncing == found || !closed.remove(found)) {
        return;
      }
    }
    found.release();
  }

  /**
   * Advances the checkpoint after the journal has grown.
   *
   * @param moreBytes the number of bytes appended
   */
  void step(long moreBytes) throws IOException {
    bytes += moreBytes;
    if (target.index() == 0) {
      if (bytes < intervalBytes) {
        return;
      }
      begin();
    }
    credit += moreBytes;
    while (!queue.isEmpty() && credit >= bytesPerFile) {
      credit -= bytesPerFile;
      sync(queue.removeFirst());
    }
    if (queue.isEmpty()) {
      compact();
    }
  }

  private void begin() {
    synchronized (unsynced) {
      queue.addAll(unsynced);
    }
    target = new LogId(log.lastIndex(), Journal.TERM);
    bytes = 0;
    credit = 0;
    bytesPerFile = intervalBytes / PACE / Math.max(1, queue.size());
  }

  private void sync(JournaledFile file) throws IOException {
    synchronized (unsynced) {
      if (!unsynced.remove(file)) {
        return;
      }
      syncing = file;
    }
    file.syncDirectly();
    synchronized (unsynced) {
      syncing = null;
      if (!closed.remove(file)) {
        return;
      }
    }
    file.release();
  }

  private void compact() throws IOException {
    LogId start = target;
    target = LogId.ORIGIN;
    try (SnapshotWriter empty =
        log.snapshots().create(new SnapshotMeta(start.index(), start.term(), NONE))) {
      empty.commit();
      log.append(null, start, List.of());
      log.sync();
    } catch (DiskFullException full) {
      // The next checkpoint retries. Until then, the journal accepts only writes that fit.
    }
  }

  /** Closes the files that their owners have already released. */
  void close() throws IOException {
    Set<JournaledFile> all;
    synchronized (unsynced) {
      unsynced.clear();
      all = Set.copyOf(closed);
      closed.clear();
    }
    for (JournaledFile file : all) {
      file.release();
    }
  }
}
