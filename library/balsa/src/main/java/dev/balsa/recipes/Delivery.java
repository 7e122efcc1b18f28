package dev.balsa.recipes;

import dev.balsa.exception.CodecException;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;

/**
 * An element of a {@link DistributedQueue} that this program works on. If the delivery is closed or
 * lost before it is {@link #done}, the element returns to its old place.
 *
 * @param <T> the type of the element
 */
public interface Delivery<T> extends Hold {
  /**
   * The element.
   *
   * @throws CodecException if it cannot be read; {@link #done} removes it all the same
   */
  T value();

  /** How often the element was handed out, this time included; from 1. */
  int attempt();

  /**
   * Removes the element for good and ends the delivery. {@link Transaction#done} does the same
   * together with other writes.
   *
   * @throws LockLostException if the delivery has ended; nothing was removed
   * @throws RequestFailedException as {@link DistributedValue}
   */
  void done();
}
