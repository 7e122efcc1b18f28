package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.exception.LockLostException;

/**
 * A transaction of {@link Balsa#transaction}. The method {@code in} of a structure gives the same
 * structure within the transaction. For the thread that runs the body, until the body returns.
 */
public interface Transaction {
  /**
   * Lets the writes happen only if a hold still exists at the moment when they are applied. So a
   * program that was paused cannot write after the next holder has begun.
   *
   * @param hold taken before the transaction
   * @throws LockLostException if it has ended; then the transaction writes nothing
   */
  void require(Hold hold);

  /**
   * Removes an element from its queue together with the other writes, and ends its delivery. So the
   * writes happen exactly once for each element.
   *
   * @param delivery received before the transaction
   * @throws LockLostException if it has ended; then the transaction writes nothing
   */
  void done(Delivery<?> delivery);
}
