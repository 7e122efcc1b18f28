package dev.balsa.recipes;

import java.util.Set;

/**
 * A set that all members and clients of a cluster share.
 *
 * {@snippet :
 * DistributedSet<String> seen = balsa.set("seen", String.class);
 * if (seen.add("message-17")) {
 *   System.out.println("first delivery");
 * }
 * }
 *
 * <p>Elements are compared and sorted by their encoded bytes.
 *
 * <p>Instances are thread-safe. The {@linkplain dev.balsa.recipes package documentation} describes
 * consistency, null arguments and exceptions.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 *
 * @param <T> the type of the elements
 */
public interface DistributedSet<T> {
  /**
   * Adds an element if it is absent.
   *
   * @param element the element
   * @return whether the element was added
   */
  boolean add(T element);

  /**
   * Removes an element.
   *
   * @param element the element
   * @return whether the element was present
   */
  boolean remove(T element);

  /**
   * Tests whether an element is present.
   *
   * @param element the element
   * @return whether the set contains the element
   */
  boolean contains(T element);

  /** {@return an unmodifiable snapshot of all elements, in order} */
  Set<T> all();

  /** {@return the number of elements} */
  long size();

  /** Atomically removes all elements. An empty set uses no space in the cluster. */
  void clear();

  /**
   * Returns a view of this set as a {@link Set}. Its methods block and throw like those of this
   * set. It does not permit null. Operations on one element, {@code size} and {@code clear} are
   * atomic; other bulk operations are not. Iterators are weakly consistent, read in pages and
   * support removal.
   *
   * @return the view
   */
  Set<T> asSet();

  /**
   * Returns a view of this set whose reads and writes are part of a transaction.
   *
   * @param transaction the running transaction
   * @return the view, which is valid until the transaction's body returns
   */
  DistributedSet<T> within(Transaction transaction);
}
