package dev.balsa.recipes;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The registration of a listener, which lasts until it or its {@code Balsa} instance is closed.
 * Instances are thread-safe.
 */
public interface Subscription extends AutoCloseable {
  /**
   * Returns a future that completes when the listener receives no further changes. It completes
   * normally if this subscription is closed or its {@code Balsa} instance stops. It fails with the
   * cause if the cluster ends the subscription, for example after the client has lost its
   * permission to read the map. Dependent actions may block.
   *
   * @return a new future; completing or canceling it has no effect on this subscription
   */
  CompletableFuture<@Nullable Void> terminated();

  /** Stops calling the listener, without waiting for a call in progress. Idempotent. */
  @Override
  void close();
}
