package dev.balsa.recipes;

import dev.balsa.exception.RejectedException;
import java.util.concurrent.CompletableFuture;

/**
 * A 64-bit counter that all members and clients of a cluster share. Its initial value is 0.
 *
 * {@snippet :
 * DistributedCounter hits = balsa.counter("hits");
 * long total = hits.add(1);
 * }
 *
 * <p>Instances are thread-safe. The {@linkplain dev.balsa.recipes package documentation} describes
 * consistency, null arguments and exceptions.
 */
public interface DistributedCounter {
  /**
   * Atomically adds to the counter.
   *
   * @param delta the amount, which may be negative
   * @return the new value
   * @throws RejectedException with the reason {@code FAILED_PRECONDITION} if the sum overflows or
   *     the stored value is not a number
   */
  long add(long delta);

  /**
   * Starts {@link #add} without waiting for it.
   *
   * @param delta the amount, which may be negative
   * @return a future for the result
   */
  CompletableFuture<Long> addAsync(long delta);

  /** {@return the current value} */
  long get();

  /**
   * Sets the counter.
   *
   * @param value the new value
   */
  void set(long value);

  /**
   * Atomically sets the counter if it has the expected value.
   *
   * @param expected the expected value
   * @param update the new value
   * @return whether the counter was set
   */
  boolean compareAndSet(long expected, long update);

  /**
   * Deletes the counter from the cluster, which resets it to 0.
   *
   * @return whether the counter existed
   */
  boolean clear();

  /**
   * Returns a view of this counter whose reads and writes are part of a transaction.
   *
   * @param transaction the running transaction
   * @return the view, which is valid until the transaction's body returns
   */
  DistributedCounter within(Transaction transaction);
}
