package dev.balsa.kv.keys;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * An iterator that must find an element to know whether there is one. Not thread-safe.
 *
 * @param <T> the type of elements
 */
public abstract class LookaheadIterator<T> implements Iterator<T> {
  private @Nullable T next;
  private boolean hasEnded;

  /** Creates an iterator that has not yet looked for its first element. */
  protected LookaheadIterator() {}

  /** Returns the next element, or null at the end, after which it is not called again. */
  protected abstract @Nullable T advance();

  /** Returns the next element without consuming it, or null at the end. */
  public final @Nullable T peek() {
    if (next == null && !hasEnded) {
      next = advance();
      hasEnded = next == null;
    }
    return next;
  }

  @Override
  public final boolean hasNext() {
    return peek() != null;
  }

  @Override
  public final T next() {
    T element = peek();
    if (element == null) {
      throw new NoSuchElementException();
    }
    next = null;
    return element;
  }
}
