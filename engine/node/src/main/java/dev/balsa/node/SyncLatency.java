package dev.balsa.node;

/**
 * The time that a sync of the log takes if it writes at most 64 KiB. A larger sync may be slow only
 * because of its size, so it shows only that this time is between its own duration and the share of
 * 64 KiB in that duration. One thread may record, and any may read.
 */
public final class SyncLatency {
  private static final long SMALL_BYTES = 64 << 10;

  private volatile long nanos;

  /** Records a sync of entries with the given total size. */
  public void record(long bytes, long durationNanos) {
    long leastNanos = durationNanos / Math.max(bytes, SMALL_BYTES) * SMALL_BYTES;
    nanos = Math.clamp(nanos, leastNanos, durationNanos);
  }

  /** Returns the estimate, which is 0 until the first sync. */
  public long nanos() {
    return nanos;
  }
}
