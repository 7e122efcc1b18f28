package dev.balsa.recipes;

import java.util.concurrent.CompletableFuture;

/**
 * A number of 64 bits that all members of a cluster share; it begins at 0. It lives under the key
 * that is its name, as text, so {@code etcdctl put hits 0} sets the counter {@code hits}.
 *
 * <p>Each call of {@link #add} counts once, also if its answer was lost on the way and the request
 * was sent again. Members that add at the same time do not wait for each other. Answers, errors and
 * threads are as in {@link DistributedValue}; a value that is no number, or a sum beyond 64 bits,
 * ends with a {@link dev.balsa.kv.requests.KvException}.
 */
public interface DistributedCounter {
  /** Adds a number, which may be negative; returns the sum. */
  long add(long delta);

  /** As {@link #add}. */
  CompletableFuture<Long> addAsync(long delta);

  /** The present number. */
  long get();

  /** Replaces the number. */
  void set(long value);

  /**
   * Replaces the number if it equals another one.
   *
   * @return whether it did and is replaced
   */
  boolean compareAndSet(long expected, long update);

  /** This counter within a transaction. */
  DistributedCounter within(Transaction transaction);
}
