package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A write of one key, which follows the earlier asynchronous writes of that key.
 *
 * @param sizeBytes the size of the values that the steps retain
 */
public record KeyWrite<T extends @Nullable Object>(
    StoreRequests requests, Bytes key, long sizeBytes, Steps<T> steps) {
  /** Writes on the calling thread. */
  public T await() {
    return requests.await(this);
  }

  /** Starts the write, like {@link PendingResult#async}. */
  public CompletableFuture<T> async() {
    return requests.async(this);
  }

  /** Returns the same write with an additional mapping of its result. */
  public <U extends @Nullable Object> KeyWrite<U> as(Function<T, U> next) {
    return new KeyWrite<>(requests, key, sizeBytes, steps.as(next));
  }
}
