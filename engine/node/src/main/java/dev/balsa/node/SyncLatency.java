package dev.balsa.node;

/**
 * The time that a sync of the log takes however little it writes. A larger sync may be slow only
 * because of its size, so it can lower this estimate, but not raise it. One thread may record, and
 * any may read.
 */
public final class SyncLatency {
  private static final int SMALL_BYTES_MAX = 64 << 10;

  private long lastSmallNanos;
  private volatile long nanos;

  /** Records a sync of entries with the given total size. */
  public void record(long bytes, long durationNanos) {
    if (bytes <= SMALL_BYTES_MAX) {
      lastSmallNanos = durationNanos;
    }
    nanos = Math.min(lastSmallNanos, durationNanos);
  }

  /** Returns the estimate, which is 0 until the first small sync. */
  public long nanos() {
    return nanos;
  }
}
