package dev.balsa.kv.watch;

/**
 * The bounds of one {@link WatchHub}. A batch holds whole revisions, so its last revision may take
 * it beyond its bounds.
 *
 * @param batchBytesMax the bytes of pairs after which a batch ends; at least 1
 * @param batchChangesMax the number of changes read after which a batch ends; at least 1
 * @param watcherBytesMax the memory of all watchers, in bytes; see {@link WatchRequest#sizeBytes()}
 * @param progressIntervalMillis how long a watcher with {@link WatchRequest.Option#PROGRESS_NOTIFY}
 *     goes without a message; at least 1
 */
public record WatchLimits(
    long batchBytesMax, int batchChangesMax, long watcherBytesMax, long progressIntervalMillis) {
  /**
   * Batches of 256 KiB or 1,000 changes, 256 MiB of watchers, and etcd's interval of 10 minutes.
   */
  public static final WatchLimits DEFAULT = new WatchLimits(256 << 10, 1000, 256 << 20, 600_000);

  /** Refuses a bound below 1 with an {@link IllegalArgumentException}. */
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
      throw new IllegalArgumentException(name + " must be at least 1, and is " + value);
    }
  }
}
