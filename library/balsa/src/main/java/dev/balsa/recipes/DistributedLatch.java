package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.core.Bytes;
import dev.balsa.kv.Change;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.member.Deadline;
import dev.balsa.recipes.holds.RecipeContext;
import dev.balsa.recipes.holds.Retries;
import dev.balsa.requests.ChangeCursor;
import java.time.Duration;

/**
 * A count that programs lower, and for whose end others wait. It needs no lease: the count stays as
 * it is when a program dies. Errors, time limits and threads are as in {@link DistributedLock}.
 */
public final class DistributedLatch {
  private final RecipeContext context;

  /** May become negative, so that counting down needs only one request. */
  private final StoredNumber count;

  /** Programs call {@link Balsa#latch}. */
  public DistributedLatch(RecipeContext context, Bytes key, long count) {
    this.context = context;
    this.count = new StoredNumber(context, key, count);
  }

  /**
   * Lowers the count by one. A call counts once, also if its request was sent again.
   *
   * @return the count that is left, from 0
   */
  public long countDown() {
    count.create();
    AddRequest lower = new AddRequest(count.key(), -1);
    return Math.max(0, context.requests().write(lower, AddResponse.class).await().sum());
  }

  /**
   * Waits until the count is 0. A {@link #reset} right after that does not hide it.
   *
   * @return false if the time is over first
   */
  public boolean await(Duration atMost) throws InterruptedException {
    Deadline deadline = context.deadline(atMost);
    count.create(deadline);
    StoreView start = Retries.until(deadline, context.requests().state()::await);
    boolean isOpen = count.in(start) <= 0;
    KeyRange key = KeyRange.of(count.key(), Bytes.EMPTY);
    try (var cursor = new ChangeCursor(context.requests().watches(), key, start.revision())) {
      while (!isOpen && !deadline.hasExpired()) {
        isOpen =
            cursor.next(deadline).changes().stream().anyMatch(DistributedLatch::opens)
                || count.in(context.view()) <= 0;
      }
    }
    return isOpen;
  }

  private static boolean opens(Change change) {
    KeyValue after = change.after();
    return after != null && StoredNumber.of(after) <= 0;
  }

  /**
   * Sets the count. Without this, a name that is used again starts where it ended.
   *
   * @param newCount from 0
   */
  public void reset(long newCount) {
    count.set(newCount);
  }
}
