package dev.balsa.recipes;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Permits that all members share: first come, first served, so a large request is not overtaken.
 * The permits of a program that dies come back by themselves. Errors, time limits and threads are
 * as in {@link DistributedLock}.
 */
public interface DistributedSemaphore {
  /**
   * Waits until this program has some permits.
   *
   * @param permits from 1. A request for more than the semaphore has waits for a {@link #resize},
   *     and later requests wait behind it
   */
  Hold acquire(int permits) throws InterruptedException;

  /** As {@link #acquire(int)}; null if the time is over first. */
  @Nullable Hold tryAcquire(int permits, Duration atMost) throws InterruptedException;

  /** How many permits a new request would get at once; from 0. */
  int available();

  /**
   * Sets the number of all permits. Holders keep theirs, also if they have more than that.
   *
   * @param permits from 0
   */
  void resize(int permits);
}
