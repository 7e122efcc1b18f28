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
 * A reserve of file descriptors. If connections exhaust the open file limit, the log could not open
 * its next segment and the member would fail, so a reserved descriptor is closed instead.
 * Thread-safe.
 */
final class DescriptorReserve implements Closeable {
  /** Number of files that the log, snapshot, and reader threads may open concurrently. */
  static final int COUNT = 8;

  private static final int WAIT_SECONDS_MAX = 60;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  interface Opener<T> {
    T open() throws IOException;
  }

  private final Opener<? extends Closeable> spare;
  private final Deque<Closeable> spares = new ArrayDeque<>();

  private int count;

  /** Reserves the given number of descriptors, or as many as possible. */
  DescriptorReserve(int count, Opener<? extends Closeable> spare) {
    this.count = count;
    this.spare = spare;
    fill();
  }

  /**
   * Creates a file, releasing a reserved descriptor if necessary.
   *
   * @throws DiskFullException if no descriptor is available and the reserve is empty
   */
  <T> T create(Opener<T> opening) throws IOException {
    return open(opening, 0);
  }

  /**
   * Opens an existing file, releasing a reserved descriptor if necessary. The log must be able to
   * read its files, so this method blocks if the reserve is empty.
   *
   * @throws DiskFullException if no descriptor becomes available within {@value #WAIT_SECONDS_MAX}
   *     seconds
   */
  <T> T open(Opener<T> opening) throws IOException {
    return open(opening, TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX));
  }

  private <T> T open(Opener<T> opening, long waitNanos) throws IOException {
    fill();
    long begun = System.nanoTime();
    while (true) {
      try {
        return opening.open();
      } catch (IOException e) {
        if (!isOutOfDescriptors(e)) {
          throw e;
        }
        if (!releaseOne()) {
          if (System.nanoTime() - begun >= waitNanos) {
            throw new DiskFullException(
                e.getMessage() + "; raise the open file limit (ulimit -n)", e);
          }
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    }
  }

  /** Replenishes the reserve, if possible. */
  private synchronized void fill() {
    try {
      while (spares.size() < count) {
        spares.push(spare.open());
      }
    } catch (IOException stillNoneFree) {
      // Retried on the next call.
    }
  }

  private synchronized boolean releaseOne() throws IOException {
    if (spares.isEmpty()) {
      return false;
    }
    spares.pop().close();
    return true;
  }

  /** Releases the reserve for good. */
  @Override
  public synchronized void close() throws IOException {
    count = 0;
    while (!spares.isEmpty()) {
      spares.pop().close();
    }
  }

  /** Inspects the message, because Java does not expose errno. */
  private static boolean isOutOfDescriptors(IOException e) {
    return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("too many open files");
  }
}
