package dev.balsa.internal.data;

import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.LockLostException;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.internal.requests.TransactionRequests;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Transaction}. */
public final class TransactionAttempt implements Transaction {
  private final TransactionRequests requests;
  private final List<LeasedKey> required = new ArrayList<>();
  private final Set<LeasedKey> deliveries = new LinkedHashSet<>();

  /** The failure of a required hold. It prevents the commit even if the body has caught it. */
  private @Nullable LockLostException loss;

  public TransactionAttempt(TransactionRequests requests) {
    this.requests = requests;
  }

  /**
   * Returns the requests of a transaction that the application has passed to a structure.
   *
   * @param structure the requests that the structure has used so far
   */
  public static TransactionRequests requests(Transaction transaction, StoreRequests structure) {
    Objects.requireNonNull(transaction, "transaction");
    if (!(transaction instanceof TransactionAttempt attempt)) {
      throw new IllegalArgumentException("transaction was not created by Balsa: " + transaction);
    }
    if (!attempt.requests.cluster().equals(structure.cluster())) {
      throw new IllegalArgumentException(
          "the transaction belongs to another Balsa instance; get the structure from that instance");
    }
    return attempt.requests;
  }

  @Override
  public void require(Hold hold) {
    if (!(Objects.requireNonNull(hold, "hold") instanceof LeasedKey key)) {
      throw new IllegalArgumentException("hold was not created by Balsa: " + hold);
    }
    recordLoss(key, () -> key.requireIn(requests));
    required.add(key);
  }

  @Override
  public void done(Delivery<?> delivery) {
    Objects.requireNonNull(delivery, "delivery");
    if (!(delivery instanceof LeasedKey key && key instanceof TransactionalDelivery element)) {
      throw new IllegalArgumentException("delivery was not created by Balsa: " + delivery);
    }
    if (!deliveries.contains(key)) {
      recordLoss(key, () -> element.doneIn(requests));
      deliveries.add(key);
      required.add(key);
    }
  }

  private void recordLoss(LeasedKey key, Runnable requirement) {
    try {
      requirement.run();
    } catch (HoldEndedException ended) {
      key.hasFailedTransaction = true;
      loss = new LockLostException(ended.getMessage() + "; the transaction wrote nothing");
      throw loss;
    }
  }

  /** Commits atomically and returns whether the commit succeeded. */
  boolean commit() {
    if (loss != null && requests.hasWrites()) {
      throw loss;
    }
    BooleanSupplier commit = requests::commit;
    for (LeasedKey delivery : deliveries) {
      BooleanSupplier inner = commit;
      commit = () -> delivery.closeBy(inner);
    }
    boolean isDone;
    try {
      isDone = commit.getAsBoolean();
    } finally {
      deliveries.forEach(LeasedKey::closeActionsIfEnded);
    }
    if (!isDone) {
      // Report a lost hold now, because after a long pause there is no time left for a retry to
      // detect it.
      required.forEach(key -> recordLoss(key, key::requireHeld));
    }
    return isDone;
  }
}
