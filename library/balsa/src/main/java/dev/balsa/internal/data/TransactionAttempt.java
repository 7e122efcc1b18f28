package dev.balsa.internal.data;

import dev.balsa.internal.locks.LeasedKey;
import dev.balsa.internal.locks.ReceivedElement;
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

/** Implements {@link Transaction}. */
public final class TransactionAttempt implements Transaction {
  private final TransactionRequests requests;
  private final List<LeasedKey> required = new ArrayList<>();
  private final Set<LeasedKey> deliveries = new LinkedHashSet<>();

  public TransactionAttempt(TransactionRequests requests) {
    this.requests = requests;
  }

  /** Returns the requests of a transaction that the application has passed in. */
  public static TransactionRequests requests(Transaction transaction) {
    if (Objects.requireNonNull(transaction, "transaction") instanceof TransactionAttempt attempt) {
      return attempt.requests;
    }
    throw new IllegalArgumentException("transaction was not created by Balsa: " + transaction);
  }

  @Override
  public void require(Hold hold) {
    if (!(Objects.requireNonNull(hold, "hold") instanceof LeasedKey key)) {
      throw new IllegalArgumentException("hold was not created by Balsa: " + hold);
    }
    key.requireIn(requests);
    required.add(key);
  }

  @Override
  public void done(Delivery<?> delivery) {
    if (!(Objects.requireNonNull(delivery, "delivery") instanceof ReceivedElement<?> element)) {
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
