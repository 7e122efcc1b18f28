package dev.balsa.internal.data;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.KeyHandle.Expiry;
import dev.balsa.internal.requests.KeyWrite;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.Transaction;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedCounter}. */
public final class CounterRecipe implements DistributedCounter {
  private final StoreRequests requests;
  private final KeyHandle<Long> handle;

  public CounterRecipe(StoreRequests requests, Bytes key) {
    this.requests = requests;
    this.handle = new KeyHandle<>(requests, key, Codec.text(Long.class));
  }

  @Override
  public void add(long delta) {
    handle.writeBlind(new AddRequest(handle.key(), delta)).await();
  }

  @Override
  public CompletableFuture<@Nullable Void> addAsync(long delta) {
    return handle.writeBlind(new AddRequest(handle.key(), delta)).async();
  }

  @Override
  public long addAndGet(long delta) {
    return addition(delta).await();
  }

  @Override
  public long addAndGet(long delta, Duration timeToLive) {
    return handle.add(delta, timeToLive);
  }

  @Override
  public CompletableFuture<Long> addAndGetAsync(long delta) {
    return addition(delta).async();
  }

  private KeyWrite<Long> addition(long delta) {
    return handle
        .write(new AddRequest(handle.key(), delta), AddResponse.class)
        .as(AddResponse::sum);
  }

  @Override
  public long get() {
    return handle.get().as(CounterRecipe::orZero).await();
  }

  @Override
  public CompletableFuture<Long> getAsync() {
    return handle.get().as(CounterRecipe::orZero).async();
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }

  @Override
  public void set(long value) {
    handle.put(value, Expiry.NEVER).await();
  }

  @Override
  public CompletableFuture<@Nullable Void> setAsync(long value) {
    return handle.put(value, Expiry.NEVER).async();
  }

  @Override
  public boolean compareAndSet(long expected, long update) {
    return setting(expected, update).await();
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(long expected, long update) {
    return setting(expected, update).async();
  }

  private KeyWrite<Boolean> setting(long expected, long update) {
    return handle.replaceIf(value -> orZero(value) == expected, update, Expiry.NEVER);
  }

  @Override
  public void clear() {
    handle.writeBlind(DeleteRangeRequest.of(handle.key())).await();
  }

  @Override
  public CompletableFuture<@Nullable Void> clearAsync() {
    return handle.writeBlind(DeleteRangeRequest.of(handle.key())).async();
  }

  @Override
  public DistributedCounter within(Transaction transaction) {
    return new CounterRecipe(TransactionAttempt.requests(transaction, requests), handle.key());
  }

  @Override
  public String toString() {
    return "counter " + handle.key().utf8();
  }
}
