package dev.balsa.log.disk;

import dev.balsa.log.Disk;
import java.io.IOException;

/**
 * Caches the free space of a volume shared by many groups, querying it at most once per second.
 * Thread-safe.
 */
public final class CachedFreeSpace {
  private static final long AGE_NANOS_MAX = 1_000_000_000L;

  /** Queries the operating system for the free space. */
  @FunctionalInterface
  public interface Source {
    /** Returns the free space; see {@link Disk#freeBytes}. */
    public long freeBytes() throws IOException;
  }

  private final Source source;
  private long queriedNanos = System.nanoTime() - 2 * AGE_NANOS_MAX;
  private long freeBytes;

  public CachedFreeSpace(Source look) {
    this.source = look;
  }

  /** Returns the free space, which may be up to one second stale; see {@link Disk#freeBytes}. */
  public synchronized long freeBytes() throws IOException {
    long nowNanos = System.nanoTime();
    if (nowNanos - queriedNanos > AGE_NANOS_MAX) {
      freeBytes = source.freeBytes();
      queriedNanos = nowNanos;
    }
    return freeBytes;
  }
}
