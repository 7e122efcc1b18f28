package dev.balsa.server.config;

import dev.balsa.core.Check;
import dev.balsa.kv.watch.WatchLimits;
import java.util.concurrent.TimeUnit;

/**
 * The settings of the watches of a server. Its event loops get equal parts of the memory.
 *
 * @param progressIntervalMillis the time without events after which {@code progress_notify} sends a
 *     notice; 1 to a year, standard 10 minutes
 * @param watcherBytesMax the memory of all watchers; 1 KiB to 64 GiB, standard a 16th of the heap
 * @param unsentBytesMax the events that wait in the buffers of full streams; 1 KiB to 2 GiB,
 *     standard an 8th of the heap, within 16 MiB and 1 GiB
 * @param stallMillis how long a stream may stay full while others wait for that memory; 1 to
 *     3,600,000, standard 2,000
 */
public record WatchSettings(
    long progressIntervalMillis, long watcherBytesMax, long unsentBytesMax, long stallMillis) {
  /** Throws an {@link IllegalArgumentException} that names a setting outside of its range. */
  public WatchSettings {
    Check.range("progressIntervalMillis", progressIntervalMillis, 1, TimeUnit.DAYS.toMillis(365));
    Check.range("watcherBytesMax", watcherBytesMax, 1 << 10, 64L << 30);
    Check.range("unsentBytesMax", unsentBytesMax, 1 << 10, 2L << 30);
    Check.range("stallMillis", stallMillis, 1, 3_600_000);
  }

  /** The standard settings for a heap of this many bytes. */
  public static WatchSettings forHeap(long heapBytes) {
    return new WatchSettings(
        WatchLimits.DEFAULT.progressIntervalMillis(),
        Math.min(heapBytes / 16, 64L << 30),
        Math.clamp(heapBytes / 8, 16 << 20, 1 << 30),
        2000);
  }

  public WatchSettings withProgressIntervalMillis(long millis) {
    return new WatchSettings(millis, watcherBytesMax, unsentBytesMax, stallMillis);
  }
}
