package dev.balsa.internal.data;

import dev.balsa.exception.CodecException;
import dev.balsa.internal.backend.Replica;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.KeyHandle.Expiry;
import dev.balsa.internal.requests.KeyWrite;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.values.Immutable;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.recipes.LocalRead;
import dev.balsa.recipes.Subscription;
import dev.balsa.recipes.Transaction;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedValue}. */
public final class ValueRecipe<T> implements DistributedValue<T> {
  private final RecipeContext context;
  private final KeyHandle<T> handle;

  public ValueRecipe(RecipeContext context, KeyHandle<T> handle) {
    this.context = context;
    this.handle = handle;
  }

  @Override
  public @Nullable T get() {
    return handle.get().await();
  }

  @Override
  public CompletableFuture<@Nullable T> getAsync() {
    return handle.get().async();
  }

  @Override
  public LocalRead<@Nullable T> local() {
    return readingLocally().await();
  }

  @Override
  public CompletableFuture<LocalRead<@Nullable T>> localAsync() {
    return readingLocally().async();
  }

  private PendingResult<?, LocalRead<@Nullable T>> readingLocally() {
    RangeRequest key = RangeRequest.of(handle.key());
    return handle
        .requests()
        .cached(key, key, Replica.ANY_AGE)
        .as(found ->
            new LocalRead<@Nullable T>(handle.value(KeyHandle.first(found)), found.revision()));
  }

  @Override
  public void set(T value) {
    handle.put(value, Expiry.NEVER).await();
  }

  @Override
  public CompletableFuture<@Nullable Void> setAsync(T value) {
    return handle.put(value, Expiry.NEVER).async();
  }

  @Override
  public boolean compareAndSet(@Nullable T expected, T update) {
    return setting(expected, update).await();
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(@Nullable T expected, T update) {
    return setting(expected, update).async();
  }

  private KeyWrite<Boolean> setting(@Nullable T expected, T update) {
    return handle.compareAndSet(expected, Objects.requireNonNull(update, "update"), Expiry.NEVER);
  }

  @Override
  public @Nullable T compute(UnaryOperator<@Nullable T> function) {
    return handle.compute(function, Expiry.UNCHANGED);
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
  public Subscription follow(Consumer<Optional<T>> listener) {
    return follow(listener, logged -> {});
  }

  @Override
  public Subscription follow(
      Consumer<Optional<T>> listener, Consumer<CodecException> onUndecodable) {
    if (!(handle.requests() instanceof Requests)) {
      throw new IllegalStateException("cannot follow within a transaction");
    }
    return StateWatcher.start(
        context,
        RangeRequest.of(handle.key()),
        new StateWatcher.Format<T, Optional<T>>(
            pair -> KeyHandle.decode(handle.codec(), pair),
            Immutable::is,
            values -> values.stream().findFirst()),
        new StateWatcher.Listener<>(listener, onUndecodable));
  }

  @Override
  public DistributedValue<T> within(Transaction transaction) {
    return new ValueRecipe<>(
        context,
        new KeyHandle<>(
            TransactionAttempt.requests(transaction, handle.requests()),
            handle.key(),
            handle.codec()));
  }

  @Override
  public String toString() {
    return "value " + handle.key().utf8();
  }
}
