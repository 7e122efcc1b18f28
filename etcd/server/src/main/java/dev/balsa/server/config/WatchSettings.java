package dev.balsa.server.config;

import dev.balsa.core.Check;
import dev.balsa.kv.watch.WatchLimits;
import java.util.concurrent.TimeUnit;

/**
 * The watch settings of a server. The memory limits are divided equally among the event loops.
 *
 * @param progressIntervalMillis the time without events after which {@code progress_notify} sends a
 *     notification; 1 ms to one year; the default is 10 minutes
 * @param watcherBytesMax the memory limit for all watchers; 1 KiB to 64 GiB; the default is 1/16 of
 *     the heap
 * @param unsentBytesMax the memory limit for events buffered in full streams; 1 KiB to 2 GiB; the
 *     default is 1/8 of the heap, between 16 MiB and 1 GiB
 * @param stallMillis how long a stream may stay full while others wait for that memory; 1 to
 *     3,600,000; the default is 2,000
 */
public record WatchSettings(
    long progressIntervalMillis, long watcherBytesMax, long unsentBytesMax, long stallMillis) {
  public WatchSettings {
    Check.range("progressIntervalMillis", progressIntervalMillis, 1, TimeUnit.DAYS.toMillis(365));
    Check.range("watcherBytesMax", watcherBytesMax, 1 << 10, 64L << 30);
    Check.range("unsentBytesMax", unsentBytesMax, 1 << 10, 2L << 30);
    Check.range("stallMillis", stallMillis, 1, 3_600_000);
  }

  /** Returns the default settings for the given heap size. */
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
