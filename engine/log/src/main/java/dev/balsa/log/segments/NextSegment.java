package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The segment after the open one, prepared before it is needed. Safe for use by two threads: the
 * one that writes the log, and one that prepares segments so that the first need not wait.
 */
public final class NextSegment {
  /*
   * A sync of the log waits for all other writes to the disk. So a new segment is written and
   * synced in pieces: the longest wait is for one piece, not for a whole segment.
   *
   * A thread holds the monitor while it writes a piece. The log's thread takes the monitor only
   * when it needs the segment, and finishes it if it is not complete by then. It announces this
   * before it waits for the monitor; otherwise the other thread could take the monitor again for
   * piece after piece.
   *
   * Without a second thread, the log's thread fills the segment in small steps, with each sync in
   * the second half of the open one. Four bytes for each written byte are twice as much as
   * necessary.
   */
  /** Bytes that are written and synced at once. */
  static final int PIECE_BYTES = 1 << 20;

  /**
   * The next segment is prepared when this part of the open one is full, so that a log with few
   * entries does not use the space of two.
   */
  private static final int WANTED_PART = 8;

  private static final int AHEAD_FACTOR = 4;
  private static final int AHEAD_BYTES_MIN = 64 << 10;

  private final Disk disk;
  private final LogSettings settings;
  private final SpareSegments spares;

  /** The number of the next segment; 0 while none is needed. */
  private volatile long wantedId;

  /** Wakes the thread that prepares segments; null if there is none. */
  private volatile @Nullable Runnable wake;

  /** Whether the log's thread is finishing the segment. */
  private volatile boolean isTakenOver;

  private volatile boolean hasNoRoom;
  private volatile boolean whole;
  private volatile @Nullable IOException failure;
  private @Nullable NewSegment segment;

  public NextSegment(Disk disk, LogSettings settings, SpareSegments spares) {
    this.disk = disk;
    this.settings = settings;
    this.spares = spares;
  }

  /** Whether {@link #makePiece} has work. */
  public boolean isWanted() {
    return wantedId != 0 && !whole && !hasNoRoom && !isTakenOver && failure == null;
  }

  /**
   * Writes and syncs the next piece. If the disk is full, the log's thread tries again at
   * intervals.
   *
   * @return whether a piece was written
   * @throws IOException if the disk fails; the log then stops (rule D5)
   */
  public synchronized boolean makePiece() throws IOException {
    if (!isWanted()) {
      return false;
    }
    try {
      fill(PIECE_BYTES).sync();
      whole = segment != null && segment.full();
    } catch (DiskFullException full) {
      segment = null;
      hasNoRoom = true;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    return true;
  }

  /**
   * Leaves the preparation to another thread. Without one, the thread that appends does it, a
   * little with each sync.
   *
   * @param newWake called, by the thread that appends, when {@link #isWanted} becomes true
   */
  public void leaveToMaker(Runnable newWake) {
    wake = newWake;
  }

  /**
   * The open segment has grown.
   *
   * @param writtenBytes length of its used part
   * @param newBytes the part of it that is new
   */
  public void wrote(SegmentHeader open, int writtenBytes, int newBytes) throws IOException {
    Runnable maker = wake;
    if (maker != null) {
      if (wantedId == 0 && writtenBytes > open.segmentBytes() / WANTED_PART) {
        wantedId = open.id() + 1;
        maker.run();
      }
    } else if (!hasNoRoom && writtenBytes > open.segmentBytes() / 2) {
      fillAhead(open.id() + 1, Math.max(AHEAD_BYTES_MIN, (long) AHEAD_FACTOR * newBytes));
    }
  }

  private synchronized void fillAhead(long id, long bytes) throws IOException {
    wantedId = id;
    try {
      fill(bytes);
    } catch (DiskFullException full) {
      // The new segment is not needed yet; the rest of the open one has room for the entries on
      // their way.
      segment = null;
      hasNoRoom = true;
    }
  }

  /**
   * Completes the segment up to its header.
   *
   * @throws DiskFullException if there is no room; nothing has changed then, and the caller may try
   *     again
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
    refuseIfFailed();
    wantedId = id;
    hasNoRoom = true;
    try {
      fill(settings.segmentBytes());
    } catch (DiskFullException full) {
      segment = null;
      throw full;
    }
    hasNoRoom = false;
  }

  /** Whether the disk had no room for the segment. */
  public boolean hasNoRoom() {
    return hasNoRoom;
  }

  /** Returns the complete segment, after {@link #finish}, and forgets it. */
  public synchronized NewSegment take(long id) throws IOException {
    refuseIfFailed();
    NewSegment taken = segment;
    if (taken == null || !taken.full() || taken.id() != id) {
      throw new IllegalStateException("segment " + id + " cannot be begun yet");
    }
    segment = null;
    whole = false;
    wantedId = 0;
    return taken;
  }

  /** Closes the file; the next start removes it. */
  public synchronized void close() throws IOException {
    wantedId = 0;
    if (segment != null) {
      segment.close();
    }
  }

  private NewSegment fill(long bytes) throws IOException {
    NewSegment making = segment;
    if (making == null) {
      long id = wantedId;
      making =
          spares.giveTo(SegmentHeader.newFileName(id))
              ? NewSegment.used(disk, id, settings.owner(), settings.segmentBytes())
              : NewSegment.create(disk, id, settings.owner(), settings.segmentBytes());
      segment = making;
    }
    making.fill(bytes);
    return making;
  }

  /** After a failed sync the content of the file is unknown. */
  private void refuseIfFailed() throws FailedLogException {
    IOException first = failure;
    if (first != null) {
      throw new FailedLogException(first);
    }
  }
}
