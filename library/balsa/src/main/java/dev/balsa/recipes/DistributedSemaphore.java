package dev.balsa.recipes;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent holders across a cluster. The semaphore is fair, so small
 * requests do not overtake a large one. Permits are {@linkplain Hold holds}: those of a process
 * that dies are released when its lease expires.
 *
 * {@snippet :
 * DistributedSemaphore exports = balsa.semaphore("exports", 3);
 * try (Hold permit = exports.acquire(1)) {
 *   System.out.println("one of at most three exports, with token " + permit.token());
 * }
 * }
 *
 * <p>Semaphores are thread-safe and follow the {@linkplain DistributedLock##waiting rules for
 * waiting}. Methods throw {@link dev.balsa.exception.RequestFailedException} if a request fails.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface DistributedSemaphore {
  /**
   * Acquires permits, waiting as long as necessary.
   *
   * @param permits the number of permits, at least 1
   * @return the hold, which releases the permits when it is closed
   * @throws IllegalArgumentException if the semaphore has fewer permits in total, or is resized to
   *     fewer during the wait
   * @throws dev.balsa.exception.RejectedException if the semaphore is deleted during the wait
   * @throws InterruptedException if the thread is interrupted on entry or while waiting
   */
  Hold acquire(int permits) throws InterruptedException;

  /**
   * Acquires permits if they become available within a timeout.
   *
   * @param permits the number of permits, at least 1
   * @param timeout the maximum time to wait for other holders
   * @return the hold, or null if the timeout elapses
   * @throws IllegalArgumentException if the semaphore has fewer permits in total, or is resized to
   *     fewer during the wait
   * @throws dev.balsa.exception.RejectedException if the semaphore is deleted during the wait
   * @throws InterruptedException if the thread is interrupted on entry or while waiting
   */
  @Nullable Hold tryAcquire(int permits, Duration timeout) throws InterruptedException;

  /** {@return the total number of permits} */
  int permits();

  /** {@return the number of permits that are neither held nor awaited} */
  int available();

  /**
   * Sets the total number of permits. Holders keep their permits even if they exceed the new total.
   * The total applies to all processes, whatever number they open the semaphore with.
   *
   * @param permits the new total, at least 0
   */
  void resize(int permits);

  /**
   * Deletes the semaphore if it exists. Waiters throw {@link
   * dev.balsa.exception.RejectedException}. Holders keep their permits, which count against a new
   * semaphore with the same name. A later acquisition creates the semaphore again.
   */
  void delete();
}
