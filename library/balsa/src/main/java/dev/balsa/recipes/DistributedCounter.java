package dev.balsa.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A 64-bit counter that all members and clients of a cluster share. Its initial value is 0.
 *
 * {@snippet :
 * DistributedCounter hits = balsa.counter("hits");
 * long total = hits.addAndGet(1);
 * }
 *
 * <p>Instances are thread-safe. The {@linkplain dev.balsa.recipes package documentation} describes
 * consistency, null arguments and exceptions.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface DistributedCounter {
  /**
   * Atomically adds to the counter. In a transaction, this method does not read the counter, so it
   * does not conflict with other writers, unless the server is etcd.
   *
   * @param delta the amount, which may be negative
   * @throws dev.balsa.exception.RejectedException with the reason {@code FAILED_PRECONDITION} if
   *     the sum overflows or the stored value is not a number; in a transaction, the commit may
   *     throw it instead
   */
  void add(long delta);

  /**
   * Starts {@link #add} without waiting for it.
   *
   * @param delta the amount, which may be negative
   * @return a future that completes when the amount has been added
   */
  CompletableFuture<@Nullable Void> addAsync(long delta);

  /**
   * Atomically adds to the counter and returns the sum. In a transaction, this counts as a read.
   *
   * @param delta the amount, which may be negative
   * @return the new value
   * @throws dev.balsa.exception.RejectedException with the reason {@code FAILED_PRECONDITION} if
   *     the sum overflows or the stored value is not a number
   */
  long addAndGet(long delta);

  /**
   * Like {@link #addAndGet(long)}, but a counter that is absent or permanent gets a time to live,
   * after which it is deleted like {@linkplain DistributedMap#put(Object, Object, Duration) an
   * entry of a map}. No addition changes a time to live that the counter already has. {@link #set}
   * and {@link #compareAndSet} make a counter permanent.
   *
   * <p>Outside a transaction, a permanent counter gets the time to live just before the addition,
   * and keeps it if the cluster then becomes unavailable.
   *
   * @param delta the amount, which may be negative
   * @param timeToLive the minimum lifetime of a counter that has none; positive and at most 100
   *     years
   * @return the new value
   * @throws IllegalArgumentException if the time to live is out of range
   * @throws dev.balsa.exception.RejectedException with the reason {@code FAILED_PRECONDITION} if
   *     the sum overflows or the stored value is not a number
   */
  long addAndGet(long delta, Duration timeToLive);

  /**
   * Starts {@link #addAndGet(long)} without waiting for it.
   *
   * @param delta the amount, which may be negative
   * @return a future for the result
   */
  CompletableFuture<Long> addAndGetAsync(long delta);

  /** {@return the current value} */
  long get();

  /**
   * Starts {@link #get()} without waiting for it.
   *
   * @return a future for the result
   */
  CompletableFuture<Long> getAsync();

  /**
   * Sets the counter.
   *
   * @param value the new value
   */
  void set(long value);

  /**
   * Starts {@link #set(long)} without waiting for it.
   *
   * @param value the new value
   * @return a future that completes when the write is committed
   */
  CompletableFuture<@Nullable Void> setAsync(long value);

  /**
   * Atomically sets the counter if it has the expected value.
   *
   * @param expected the expected value
   * @param update the new value
   * @return whether the counter was set
   */
  boolean compareAndSet(long expected, long update);

  /**
   * Starts {@link #compareAndSet(long, long)} without waiting for it.
   *
   * @param expected the expected value
   * @param update the new value
   * @return a future for the result
   */
  CompletableFuture<Boolean> compareAndSetAsync(long expected, long update);

  /** Deletes the counter from the cluster, which resets it to 0. */
  void clear();

  /**
   * Starts {@link #clear()} without waiting for it.
   *
   * @return a future that completes when the write is committed
   */
  CompletableFuture<@Nullable Void> clearAsync();

  /**
   * Returns a view of this counter whose reads and writes are part of a transaction.
   *
   * @param transaction the running transaction
   * @return the view, which is valid until the transaction's body returns
   */
  DistributedCounter within(Transaction transaction);
}
