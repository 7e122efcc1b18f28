package dev.balsa;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.requests.KeyHandle;
import dev.balsa.requests.PendingResult;
import dev.balsa.requests.StoreRequests;
import java.util.concurrent.CompletableFuture;

/**
 * A number of 64 bits that all members of a cluster share; it begins at 0. It lives under the key
 * that is its name, as text, so {@code etcdctl put hits 0} sets the counter {@code hits}.
 *
 * <p>Each call of {@link #add} counts once, also if its answer was lost on the way and the request
 * was sent again. Members that add at the same time do not wait for each other. Answers, errors and
 * threads are as in {@link Replicated}; a value that is no number, or a sum beyond 64 bits, ends
 * with a {@link dev.balsa.kv.requests.KvException}.
 */
public final class ReplicatedCounter {
  private final StoreRequests requests;
  private final KeyHandle<Long> handle;

  ReplicatedCounter(StoreRequests requests, Bytes key) {
    this.requests = requests;
    this.handle = new KeyHandle<>(requests, key, Codec.text(Long.class));
  }

  /** Adds a number, which may be negative; returns the sum. */
  public long add(long delta) {
    return addition(delta).await();
  }

  /** As {@link #add}. */
  public CompletableFuture<Long> addAsync(long delta) {
    return addition(delta).async();
  }

  private PendingResult<?, Long> addition(long delta) {
    return requests
        .write(new AddRequest(handle.key(), delta), AddResponse.class)
        .as(AddResponse::sum);
  }

  /** The present number. */
  public long get() {
    Long value = handle.get().await();
    return value == null ? 0 : value;
  }

  /** Replaces the number. */
  public void set(long value) {
    handle.put(value).await();
  }

  /**
   * Replaces the number if it equals another one.
   *
   * @return whether it did and is replaced
   */
  public boolean compareAndSet(long expected, long update) {
    return handle.compareAndSet(expected, update)
        || (expected == 0 && handle.compareAndSet(null, update));
  }

  /** This counter within a transaction. */
  public ReplicatedCounter in(Transaction transaction) {
    return new ReplicatedCounter(transaction.requests(), handle.key());
  }
}
