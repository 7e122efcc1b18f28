package dev.balsa.log.disk;

import dev.balsa.log.Disk;
import java.io.IOException;

/**
 * The free space of a volume that many groups share, asked for at most once a second. Safe for use
 * by many threads.
 */
public final class CachedFreeSpace {
  private static final long AGE_NANOS_MAX = 1_000_000_000L;

  /** Asks the operating system for the free space. */
  @FunctionalInterface
  public interface Look {
    /** As {@link Disk#freeBytes}. */
    public long freeBytes() throws IOException;
  }

  private final Look look;
  private long lookedNanos = System.nanoTime() - 2 * AGE_NANOS_MAX;
  private long freeBytes;

  public CachedFreeSpace(Look look) {
    this.look = look;
  }

  /** As {@link Disk#freeBytes}, at most a second old. */
  public synchronized long freeBytes() throws IOException {
    long nowNanos = System.nanoTime();
    if (nowNanos - lookedNanos > AGE_NANOS_MAX) {
      freeBytes = look.freeBytes();
      lookedNanos = nowNanos;
    }
    return freeBytes;
  }
}
