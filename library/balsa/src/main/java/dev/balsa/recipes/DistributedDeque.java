package dev.balsa.recipes;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A list that all members of a cluster share, with appends at its end and removals at both ends: a
 * log, a queue, a stack. The elements of the list {@code l} live under {@code l:0000000000000001}
 * and so on.
 *
 * <p>An append finds its place when it is applied: appends of many members never collide, and none
 * is tried twice. Answers, errors and threads are as in {@link DistributedValue}.
 *
 * @param <T> the type of the elements
 */
public interface DistributedDeque<T> {
  /** Adds an element at the end. */
  void add(T element);

  /** As {@link #add}. */
  CompletableFuture<@Nullable Void> addAsync(T element);

  /** All elements as they are at one moment, first to last. */
  List<T> all();

  /** As {@link #all()}. */
  CompletableFuture<List<T>> allAsync();

  /** The first element, or null if there is none. */
  @Nullable T first();

  /** As {@link #first}. */
  CompletableFuture<@Nullable T> firstAsync();

  /** The last element, or null if there is none. */
  @Nullable T last();

  /** As {@link #last}. */
  CompletableFuture<@Nullable T> lastAsync();

  /** The number of elements. */
  long size();

  /** As {@link #size()}. */
  CompletableFuture<Long> sizeAsync();

  /**
   * Removes the first element; of several callers each gets another one.
   *
   * @return the element, or null if there is none
   */
  @Nullable T removeFirst();

  /**
   * Removes the last element; of several callers each gets another one.
   *
   * @return the element, or null if there is none
   */
  @Nullable T removeLast();

  /**
   * Removes all elements at one moment.
   *
   * @return their number
   */
  long clear();

  /** As {@link #clear}. */
  CompletableFuture<Long> clearAsync();

  /** The elements on this member, at once; they may be old, and say how old. */
  LocalRead<List<T>> local();

  /** This list within a transaction. */
  DistributedDeque<T> within(Transaction transaction);
}
