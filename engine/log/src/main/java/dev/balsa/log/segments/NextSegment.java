package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Preallocates the segment after the open one. When it is <em>ready</em>, the file is durable under
 * its final name and lacks only the header. May be used concurrently by two threads: the log writer
 * and a background thread that preallocates segments.
 */
public final class NextSegment {
  /*
   * A log sync waits for all other writes to the disk, so a new segment is written and synced in
   * chunks. This limits the delay to one chunk rather than a whole segment. A thread holds the
   * monitor while it writes a chunk. The log thread acquires the monitor only when it needs the
   * segment, and then completes it if necessary. It sets a flag before waiting for the monitor, so
   * that the background thread cannot starve it. Without a background thread, the log thread fills
   * the segment incrementally on each sync once the open segment is half full. It fills four bytes
   * per byte written, twice the necessary rate.
   */
  /** Number of bytes written per sync. */
  static final int CHUNK_BYTES = 256 << 10;

  /**
   * Preallocation starts when the open segment is 1/8 full, so that a small log occupies only one
   * segment.
   */
  private static final int WANTED_PART = 8;

  private static final int AHEAD_FACTOR = 4;
  private static final int AHEAD_BYTES_MIN = 64 << 10;

  private final Disk disk;
  private final LogSettings settings;
  private final SpareSegments spares;

  /** The number of the next segment; 0 while none is needed. */
  private volatile long wantedId;

  /** Wakes the preallocation thread; null if there is none. */
  private volatile @Nullable Runnable wake;

  /** True if the log's thread is finishing the segment. */
  private volatile boolean isTakenOver;

  private volatile boolean isDiskFull;
  private volatile boolean isReady;
  private volatile @Nullable IOException failure;
  private volatile @Nullable NewSegment segment;

  public NextSegment(Disk disk, LogSettings settings, SpareSegments spares) {
    this.disk = disk;
    this.settings = settings;
    this.spares = spares;
  }

  /** Returns whether {@link #preallocateChunk} has work to do. */
  public boolean needsPreallocation() {
    return wantedId != 0 && !isReady && !isDiskFull && !isTakenOver && failure == null;
  }

  /**
   * Writes and syncs the next chunk. If the disk is full, the log thread retries periodically.
   *
   * @return whether a chunk was written
   * @throws IOException if an I/O error occurs, which fails the log (rule D5)
   */
  public synchronized boolean preallocateChunk() throws IOException {
    if (!needsPreallocation()) {
      return false;
    }
    NewSegment pending;
    try {
      pending = fill(CHUNK_BYTES);
    } catch (DiskFullException full) {
      segment = null;
      isDiskFull = true;
      return true;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    sync(pending);
    return true;
  }

  /** Makes the filled part durable, and the segment ready if it is completely filled. */
  private void sync(NewSegment making) throws IOException {
    try {
      if (making.full()) {
        making.publish();
        isReady = true;
      } else {
        making.sync();
      }
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  boolean isReady() {
    return isReady;
  }

  /** See {@link SegmentedLog#delegate}. */
  void delegate(Runnable newWake) {
    wake = newWake;
  }

  /**
   * Called when the open segment has grown.
   *
   * @param writtenBytes the used length of the segment
   * @param newBytes the number of bytes just added
   */
  public void wrote(SegmentHeader open, int writtenBytes, int newBytes) throws IOException {
    Runnable maker = wake;
    if (maker != null) {
      if (wantedId == 0 && writtenBytes > open.segmentBytes() / WANTED_PART) {
        wantedId = open.id() + 1;
        maker.run();
      }
    } else if (!isDiskFull && writtenBytes > open.segmentBytes() / 2) {
      fillAhead(open.id() + 1, Math.max(AHEAD_BYTES_MIN, (long) AHEAD_FACTOR * newBytes));
    }
  }

  private synchronized void fillAhead(long id, long bytes) throws IOException {
    wantedId = id;
    try {
      fill(bytes);
    } catch (DiskFullException full) {
      // The new segment is not needed yet, and the open one has space for the entries in flight.
      segment = null;
      isDiskFull = true;
    }
  }

  /**
   * Makes the segment ready.
   *
   * @throws DiskFullException if the disk is full; nothing is changed, and the call may be retried
   */
  public void finish(long id) throws IOException {
    isTakenOver = true;
    try {
      finishAlone(id);
    } finally {
      isTakenOver = false;
    }
  }

  private synchronized void finishAlone(long id) throws IOException {
    FailedLogException.check(failure);
    if (isReady) {
      return;
    }
    wantedId = id;
    isDiskFull = true;
    NewSegment pending;
    try {
      pending = fill(settings.segmentBytes());
    } catch (DiskFullException full) {
      segment = null;
      throw full;
    }
    isDiskFull = false;
    sync(pending);
  }

  /** Records that another file of this size did not fit. */
  void markDiskFull() {
    isDiskFull = true;
  }

  /** Returns whether preallocation failed because the disk was full. */
  public boolean isDiskFull() {
    return isDiskFull;
  }

  /** Returns the space that the segment already occupies. */
  int allocatedBytes() {
    NewSegment pending = segment;
    return pending == null ? 0 : pending.filledBytes();
  }

  /** Removes and returns the ready file. Must be called after {@link #finish}. */
  synchronized Disk.File take(long id) throws IOException {
    FailedLogException.check(failure);
    NewSegment pending = segment;
    if (pending == null || !isReady || pending.id() != id) {
      throw new IllegalStateException("segment " + id + " is not ready");
    }
    segment = null;
    isReady = false;
    wantedId = 0;
    return pending.file();
  }

  /** Closes the file, which is deleted at the next start. */
  public synchronized void close() throws IOException {
    wantedId = 0;
    if (segment != null) {
      segment.close();
    }
  }

  private NewSegment fill(long bytes) throws IOException {
    NewSegment pending = segment;
    if (pending == null) {
      long id = wantedId;
      pending =
          spares.reuseAs(SegmentHeader.newFileName(id))
              ? NewSegment.used(disk, id, settings.owner(), settings.segmentBytes())
              : NewSegment.create(disk, id, settings.owner(), settings.segmentBytes());
      segment = pending;
    }
    pending.fill(bytes);
    return pending;
  }
}
