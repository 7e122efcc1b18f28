package dev.balsa.recipes;

import java.util.Set;

/**
 * A set that all members of a cluster share; the element {@code e} of the set {@code s} lives under
 * the key {@code s/e}, with an empty value. Answers, errors and threads are as in {@link
 * DistributedValue}.
 *
 * @param <T> the type of the elements
 */
public interface DistributedSet<T> {
  /** Adds an element; returns whether it was not there. */
  boolean add(T element);

  /** Removes an element; returns whether it was there. */
  boolean remove(T element);

  /** Whether an element is there. */
  boolean contains(T element);

  /** All elements as they are at one moment, ordered by their bytes. */
  Set<T> all();

  /** The number of elements. */
  long size();

  /** This set within a transaction. */
  DistributedSet<T> within(Transaction transaction);
}
