package dev.balsa.recipes;

import java.time.Duration;

/**
 * A count that programs lower, and for whose end others wait. It needs no lease: the count stays as
 * it is when a program dies. Errors, time limits and threads are as in {@link DistributedLock}.
 */
public interface DistributedLatch {
  /**
   * Lowers the count by one. A call counts once, also if its request was sent again.
   *
   * @return the count that is left, from 0
   */
  long countDown();

  /**
   * Waits until the count is 0. A {@link #reset} right after that does not hide it.
   *
   * @return false if the time is over first
   */
  boolean await(Duration atMost) throws InterruptedException;

  /**
   * Sets the count. Without this, a name that is used again starts where it ended.
   *
   * @param newCount from 0
   */
  void reset(long newCount);
}
