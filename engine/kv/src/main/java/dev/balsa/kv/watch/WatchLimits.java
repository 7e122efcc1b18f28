package dev.balsa.kv.watch;

/**
 * The limits of a {@link WatchHub}. A batch contains whole revisions, so its last revision may
 * exceed these limits.
 *
 * @param batchBytesMax the total size of pairs at which a batch is complete; at least 1
 * @param batchChangesMax the number of changes read at which a batch is complete; at least 1
 * @param watcherBytesMax the maximum memory for all watchers, in bytes; see {@link
 *     WatchRequest#sizeBytes()}
 * @param progressIntervalMillis the idle time after which a watcher with {@link
 *     WatchRequest.Option#PROGRESS_NOTIFY} is notified; at least 1
 */
public record WatchLimits(
    long batchBytesMax, int batchChangesMax, long watcherBytesMax, long progressIntervalMillis) {
  /**
   * The default limits: batches of 256 KiB or 1,000 changes, 256 MiB for watchers, and etcd's
   * 10-minute progress interval.
   */
  public static final WatchLimits DEFAULT = new WatchLimits(256 << 10, 1000, 256 << 20, 600_000);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is less than 1
   */
  public WatchLimits {
    requirePositive("batchBytesMax", batchBytesMax);
    requirePositive("batchChangesMax", batchChangesMax);
    requirePositive("watcherBytesMax", watcherBytesMax);
    requirePositive("progressIntervalMillis", progressIntervalMillis);
  }

  public WatchLimits withWatcherBytesMax(long bytes) {
    return new WatchLimits(batchBytesMax, batchChangesMax, bytes, progressIntervalMillis);
  }

  public WatchLimits withProgressIntervalMillis(long millis) {
    return new WatchLimits(batchBytesMax, batchChangesMax, watcherBytesMax, millis);
  }

  private static void requirePositive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " must be at least 1, but is " + value);
    }
  }
}
