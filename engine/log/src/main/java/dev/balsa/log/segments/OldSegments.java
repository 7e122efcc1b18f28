package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.FailedLogException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Seals the segment before the open one, and recycles obsolete segments. No acknowledgment depends
 * on either, so a background thread can do both (docs/design/storage.md#segments). May be used
 * concurrently by that thread and the log writer.
 */
public final class OldSegments {
  /*
   * The monitor is held during syncs. The log writer therefore hands work over through volatile
   * fields, and acquires the monitor only if it needs the result. A segment is sealed before it is
   * recycled, so that its end mark cannot land in a reused file.
   */

  /** Maximum number of segments that the log writer recycles per sync, to limit write latency. */
  static final int DELETES_PER_SYNC = 8;

  /**
   * A durable segment without an end mark.
   *
   * @param end the offset just past its last batch
   * @param next the header of the following segment
   */
  record Unsealed(Disk.File file, SegmentHeader header, int end, SegmentHeader next) {}

  private final SpareSegments spares;

  /** Wakes the background thread; null if there is none. */
  private volatile @Nullable Runnable wake;

  private volatile @Nullable Unsealed unsealed;
  private volatile long firstId;
  private volatile long neededId;
  private volatile long firstUnsealedId;
  private volatile @Nullable IOException failure;

  OldSegments(SpareSegments spares, long firstId, long openId) {
    this.spares = spares;
    this.firstId = firstId;
    this.neededId = firstId;
    this.firstUnsealedId = openId;
  }

  /** See {@link SegmentedLog#delegate}. */
  void delegate(Runnable newWake) {
    wake = newWake;
  }

  /** Returns whether {@link #step} has work to do. */
  public boolean hasWork() {
    return failure == null && (unsealed != null || firstId < neededId);
  }

  /**
   * Seals or recycles one segment.
   *
   * @return whether there was one
   * @throws IOException if an I/O error occurs, which fails the log (rule D5)
   */
  public synchronized boolean step() throws IOException {
    if (!hasWork()) {
      return false;
    }
    try {
      Unsealed segment = unsealed;
      if (segment != null) {
        SegmentWriter.seal(segment.file(), segment.header(), segment.end(), segment.next());
        segment.file().close();
        firstUnsealedId = segment.next().id();
        unsealed = null;
      } else {
        long id = firstId;
        spares.recycle(id);
        firstId = id + 1;
      }
      return true;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /** Takes over a segment whose successor has a durable header. The previous one must be sealed. */
  void add(Unsealed segment) {
    unsealed = segment;
  }

  /**
   * Called after each sync of the log. Wakes the background thread, or does the work if there is
   * none.
   *
   * @param newNeededId the first segment that the durable log needs
   */
  void synced(long newNeededId) throws IOException {
    neededId = newNeededId;
    Runnable background = wake;
    if (background == null) {
      finishSealing();
      recycle(DELETES_PER_SYNC);
    } else if (hasWork()) {
      background.run();
    }
  }

  /** Returns when all segments before the open one are sealed. */
  void finishSealing() throws IOException {
    if (unsealed != null) {
      step();
    }
    rejectIfFailed();
  }

  /** Returns when all segments before the given one are recycled. */
  void finishRecycling(long newNeededId) throws IOException {
    neededId = newNeededId;
    recycle(Long.MAX_VALUE);
  }

  private void recycle(long most) throws IOException {
    for (long i = 0; i < most && hasWork(); i++) {
      step();
    }
    rejectIfFailed();
  }

  /** Returns the lowest segment that has not been recycled. */
  long firstId() {
    return firstId;
  }

  /** Returns the lowest segment whose end mark may be missing. */
  long firstUnsealedId() {
    return firstUnsealedId;
  }

  /** Throws if a step has failed, on whichever thread. */
  void rejectIfFailed() throws FailedLogException {
    FailedLogException.check(failure);
  }

  /**
   * Seals the previous segment, so that the next start would notice the loss of the open one, and
   * leaves the remaining work to that start.
   */
  synchronized void close() throws IOException {
    try {
      finishSealing();
    } catch (IOException e) {
      failure = e; // The next start writes the end mark.
    }
    if (failure == null) {
      failure = new IOException("the log was closed");
    }
    Unsealed segment = unsealed;
    if (segment != null) {
      segment.file().close();
    }
  }
}
