package dev.balsa.log.disk;

import dev.balsa.log.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Open files in reserve. When connections use up all files that the process or the machine may
 * open, a log that cannot open its next segment would end the member. So one of these is closed to
 * make room. Safe for use by many threads.
 */
final class SpareFiles {
  /** Files that the threads of a log, its snapshots and its readers can open at the same time. */
  static final int COUNT = 8;

  private static final int WAIT_SECONDS_MAX = 60;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Opens a file. */
  interface Opening<T> {
    /** Returns the open file. */
    T open() throws IOException;
  }

  private final Opening<? extends Closeable> spare;
  private final Deque<Closeable> spares = new ArrayDeque<>();

  /** Opens the files in reserve, as many as possible. */
  SpareFiles(Opening<? extends Closeable> spare) {
    this.spare = spare;
    fill();
  }

  /**
   * Creates a file, if necessary in place of one in reserve.
   *
   * @throws DiskFullException if no file can be opened, and none is in reserve
   */
  <T> T create(Opening<T> opening) throws IOException {
    return open(opening, 0);
  }

  /**
   * Opens an existing file, if necessary in place of one in reserve. A log must be able to read its
   * files, so without a reserve this waits, as for a slow disk.
   *
   * @throws DiskFullException if no file can be opened within {@value #WAIT_SECONDS_MAX} seconds
   */
  <T> T open(Opening<T> opening) throws IOException {
    return open(opening, TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX));
  }

  private <T> T open(Opening<T> opening, long waitNanos) throws IOException {
    fill();
    long begun = System.nanoTime();
    while (true) {
      try {
        return opening.open();
      } catch (IOException e) {
        if (!isNoFileFree(e)) {
          throw e;
        }
        if (!giveUpOne()) {
          if (System.nanoTime() - begun >= waitNanos) {
            throw new DiskFullException(
                e.getMessage() + "; this process needs a higher limit of open files (ulimit -n)",
                e);
          }
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    }
  }

  /** Fills the reserve again, if possible. */
  private synchronized void fill() {
    try {
      while (spares.size() < COUNT) {
        spares.push(spare.open());
      }
    } catch (IOException stillNoneFree) {
      // The next call tries again.
    }
  }

  private synchronized boolean giveUpOne() throws IOException {
    if (spares.isEmpty()) {
      return false;
    }
    spares.pop().close();
    return true;
  }

  /** Java gives the reason of the operating system only as text. */
  private static boolean isNoFileFree(IOException e) {
    return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("too many open files");
  }
}
