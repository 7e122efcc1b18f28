package dev.balsa.recipes;

import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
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
 * <p>Besides the exceptions below, each may end with a {@link RejectedException} (it did not happen
 * and never will), a {@link UnknownOutcomeException} (only reading can tell whether it happened), a
 * {@link dev.balsa.kv.requests.KvException} (a limit or quota of the store; nothing happened) or a
 * {@link CodecException} (the stored value is not of this type, or the argument cannot be written).
 * A waiting thread that is interrupted gets {@code UnknownOutcomeException} and keeps its interrupt
 * flag.
 *
 * <p>Safe for use by many threads. Instances of the same name are views of the same value.
 *
 * @param <T> the type of the value
 */
public interface DistributedValue<T> {
  /** The value, or null if there is none. */
  @Nullable T get();

  /** As {@link #get}. */
  CompletableFuture<@Nullable T> getAsync();

  /** The value on this member, at once; it may be old, and says how old. */
  LocalRead<@Nullable T> local();

  /** Replaces the value. */
  void set(T value);

  /** As {@link #set}. */
  CompletableFuture<@Nullable Void> setAsync(T value);

  /**
   * Replaces the value if it equals another one.
   *
   * @param expected the value that must be there, or null for none
   * @return whether it was and is replaced
   */
  boolean compareAndSet(@Nullable T expected, T update);

  /**
   * Replaces the value by the result of a function, as one atomic step.
   *
   * @param function gets the value, or null if there is none, and gives the new one, or null to
   *     delete it. It is called again if another write came first, so it must have no side effects;
   *     if it throws, the exception is passed on and nothing is changed
   * @return the new value
   */
  @Nullable T update(UnaryOperator<@Nullable T> function);

  /**
   * Deletes the value.
   *
   * @return whether there was one
   */
  boolean delete();

  /** As {@link #delete}. */
  CompletableFuture<Boolean> deleteAsync();

  /** This value within a transaction. */
  DistributedValue<T> within(Transaction transaction);
}
