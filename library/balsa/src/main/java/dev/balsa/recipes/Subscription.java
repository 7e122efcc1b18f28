package dev.balsa.recipes;

/**
 * The registration of a listener, which lasts until it or its {@code Balsa} instance is closed.
 * Instances are thread-safe.
 */
public interface Subscription extends AutoCloseable {
  /** Stops calling the listener, without waiting for a call in progress. Idempotent. */
  @Override
  void close();
}
