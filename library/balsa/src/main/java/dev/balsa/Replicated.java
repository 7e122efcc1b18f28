package dev.balsa;

import dev.balsa.requests.KeyHandle;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One value that all members of a cluster share; it lives under the key that is its name.
 *
 * <p>Every method but {@link #local} is linearizable on every member: it sees all writes that any
 * member answered before the call. Each ends within twice the request timeout of the cluster's
 * limits. A method whose name ends in {@code Async} returns at once and throws only if a codec
 * refuses an argument; callbacks on its future run on a virtual thread.
 *
 * <p>Besides the exceptions below, each may end with a {@link
 * dev.balsa.node.RequestException.NotDone} (it did not happen and never will), a {@link
 * dev.balsa.node.RequestException.Unknown} (only reading can tell whether it happened), a {@link
 * dev.balsa.kv.requests.KvException} (a limit or quota of the store; nothing happened) or a {@link
 * CodecException} (the stored value is not of this type, or the argument cannot be written). A
 * waiting thread that is interrupted gets {@code Unknown} and keeps its interrupt flag.
 *
 * <p>Safe for use by many threads. Instances of the same name are views of the same value.
 *
 * @param <T> the type of the value
 */
public final class Replicated<T> {
  private final KeyHandle<T> handle;

  Replicated(KeyHandle<T> handle) {
    this.handle = handle;
  }

  /** The value, or null if there is none. */
  public @Nullable T get() {
    return handle.get().await();
  }

  /** As {@link #get}. */
  public CompletableFuture<@Nullable T> getAsync() {
    return handle.get().async();
  }

  /** The value on this member, at once; it may be old, and says how old. */
  public LocalRead<@Nullable T> local() {
    return handle.local();
  }

  /** Replaces the value. */
  public void set(T value) {
    handle.put(value).await();
  }

  /** As {@link #set}. */
  public CompletableFuture<@Nullable Void> setAsync(T value) {
    return handle.put(value).<@Nullable Void>as(done -> null).async();
  }

  /**
   * Replaces the value if it equals another one.
   *
   * @param expected the value that must be there, or null for none
   * @return whether it was and is replaced
   */
  public boolean compareAndSet(@Nullable T expected, T update) {
    return handle.compareAndSet(expected, update);
  }

  /**
   * Replaces the value by the result of a function, as one atomic step.
   *
   * @param function gets the value, or null if there is none, and gives the new one, or null to
   *     delete it. It is called again if another write came first, so it must have no side effects;
   *     if it throws, the exception is passed on and nothing is changed
   * @return the new value
   */
  public @Nullable T update(UnaryOperator<@Nullable T> function) {
    return handle.update(function);
  }

  /**
   * Deletes the value.
   *
   * @return whether there was one
   */
  public boolean delete() {
    return handle.delete().await();
  }

  /** As {@link #delete}. */
  public CompletableFuture<Boolean> deleteAsync() {
    return handle.delete().async();
  }

  /** This value within a transaction. */
  public Replicated<T> in(Transaction transaction) {
    return new Replicated<>(new KeyHandle<>(transaction.requests(), handle.key(), handle.codec()));
  }
}
