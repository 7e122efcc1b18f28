package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.ChangeCursor;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.Change;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.recipes.DistributedLatch;
import java.time.Duration;

/** Implements {@link DistributedLatch}. */
public final class LatchRecipe implements DistributedLatch {
  private final RecipeContext context;

  /** May become negative, so that counting down needs only one request. */
  private final StoredNumber count;

  public LatchRecipe(RecipeContext context, Bytes key, long count) {
    this.context = context;
    this.count = new StoredNumber(context, key, count);
  }

  @Override
  public long countDown() {
    count.create();
    AddRequest lower = new AddRequest(count.key(), -1);
    return Math.max(0, context.requests().write(lower, AddResponse.class).await().sum());
  }

  @Override
  public boolean await(Duration atMost) throws InterruptedException {
    Deadline deadline = context.deadline(atMost);
    count.create(deadline);
    StoreView start = Retries.until(deadline, context.requests().state()::await);
    boolean isOpen = count.in(start) <= 0;
    KeyRange key = KeyRange.of(count.key(), Bytes.EMPTY);
    try (var cursor = new ChangeCursor(context.requests().watches(), key, start.revision())) {
      while (!isOpen && !deadline.hasExpired()) {
        isOpen =
            cursor.next(deadline).changes().stream().anyMatch(LatchRecipe::opens)
                || count.in(context.view()) <= 0;
      }
    }
    return isOpen;
  }

  private static boolean opens(Change change) {
    KeyValue after = change.after();
    return after != null && StoredNumber.of(after) <= 0;
  }

  @Override
  public void reset(long newCount) {
    count.set(newCount);
  }
}
