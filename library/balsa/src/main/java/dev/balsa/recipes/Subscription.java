package dev.balsa.recipes;

/**
 * A listener of a {@link DistributedMap}, until it is closed or its member stops. Safe for use by
 * many threads.
 */
public interface Subscription extends AutoCloseable {
  /** Ends the calls. Does not wait for one that has begun. Idempotent. */
  @Override
  void close();
}
