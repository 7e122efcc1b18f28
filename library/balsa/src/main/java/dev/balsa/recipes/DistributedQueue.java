package dev.balsa.recipes;

import dev.balsa.exception.UnknownOutcomeException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A queue that all members share: first in, first out. It has the keys of the {@link
 * DistributedDeque} of its name, so its length is limited only by the quota of the store. Errors
 * and threads are as in {@link DistributedValue}; time limits are as in {@link DistributedLock}.
 *
 * @param <T> the type of the elements
 */
public interface DistributedQueue<T> {
  /** Adds an element at the end. */
  void put(T element);

  /**
   * Waits for the first free element and removes it. At most once: the element is gone if this
   * program dies with it, cannot decode it, or gets {@link UnknownOutcomeException}. An interrupt
   * loses none.
   */
  T take() throws InterruptedException;

  /** As {@link #take()}; null if no element comes in time. Zero does not wait for one. */
  @Nullable T poll(Duration atMost) throws InterruptedException;

  /**
   * Waits for the first free element and holds it. At least once: the element stays in the queue
   * until a program says that it is {@linkplain Delivery#done done}.
   *
   * @return null if no element comes in time
   */
  @Nullable Delivery<T> receive(Duration atMost) throws InterruptedException;

  /** The number of elements, with those that are handed out and not done. */
  long size();

  /** This queue within a transaction. Its methods that wait throw {@link IllegalStateException}. */
  DistributedQueue<T> within(Transaction transaction);
}
