package dev.balsa;

import dev.balsa.core.Bytes;
import java.util.Set;

/**
 * A set that all members of a cluster share; the element {@code e} of the set {@code s} lives under
 * the key {@code s/e}, with an empty value. Answers, errors and threads are as in {@link
 * Replicated}.
 *
 * @param <T> the type of the elements
 */
public final class ReplicatedSet<T> {
  private final ReplicatedMap<T, Bytes> elements;

  ReplicatedSet(ReplicatedMap<T, Bytes> elements) {
    this.elements = elements;
  }

  /** Adds an element; returns whether it was not there. */
  public boolean add(T element) {
    return elements.putIfAbsent(element, Bytes.EMPTY) == null;
  }

  /** Removes an element; returns whether it was there. */
  public boolean remove(T element) {
    return elements.remove(element);
  }

  /** Whether an element is there. */
  public boolean contains(T element) {
    return elements.get(element) != null;
  }

  /** All elements as they are at one moment, ordered by their bytes. */
  public Set<T> all() {
    return elements.keys();
  }

  /** The number of elements. */
  public long size() {
    return elements.size();
  }

  /** This set within a transaction. */
  public ReplicatedSet<T> in(Transaction transaction) {
    return new ReplicatedSet<>(elements.in(transaction));
  }
}
