package dev.balsa;

import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LockLostException;
import dev.balsa.recipes.holds.LeasedKey;
import dev.balsa.recipes.holds.ReceivedElement;
import dev.balsa.requests.TransactionRequests;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A transaction of {@link Balsa#transaction}. The method {@code in} of a structure gives the same
 * structure within the transaction. For the thread that runs the body, until the body returns.
 */
public final class Transaction {
  private final TransactionRequests requests;
  private final List<LeasedKey> required = new ArrayList<>();
  private final Set<LeasedKey> deliveries = new LinkedHashSet<>();

  Transaction(TransactionRequests requests) {
    this.requests = requests;
  }

  TransactionRequests requests() {
    return requests;
  }

  /**
   * Lets the writes happen only if a hold still exists at the moment when they are applied. So a
   * program that was paused cannot write after the next holder has begun.
   *
   * @param hold taken before the transaction
   * @throws LockLostException if it has ended; then the transaction writes nothing
   */
  public void require(Hold hold) {
    if (!(hold instanceof LeasedKey key)) {
      throw new IllegalArgumentException("hold was not created by Balsa: " + hold);
    }
    key.requireIn(requests);
    required.add(key);
  }

  /**
   * Removes an element from its queue together with the other writes, and ends its delivery. So the
   * writes happen exactly once for each element.
   *
   * @param delivery received before the transaction
   * @throws LockLostException if it has ended; then the transaction writes nothing
   */
  public void done(Delivery<?> delivery) {
    if (!(delivery instanceof ReceivedElement<?> element)) {
      throw new IllegalArgumentException("delivery was not created by Balsa: " + delivery);
    }
    if (!deliveries.contains(element)) {
      element.doneIn(requests);
      deliveries.add(element);
      required.add(element);
    }
  }

  /** Commits atomically and returns whether the commit succeeded. */
  boolean commit() {
    BooleanSupplier commit = requests::commit;
    for (LeasedKey delivery : deliveries) {
      BooleanSupplier inner = commit;
      commit = () -> delivery.closeBy(inner);
    }
    boolean isDone = commit.getAsBoolean();
    if (!isDone) {
      // Report a lost hold now, because after a long pause there is no time left for a retry to
      // detect it.
      required.forEach(LeasedKey::requireHeld);
    }
    return isDone;
  }
}
