package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.recipes.DistributedSemaphore;
import dev.balsa.recipes.Hold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedSemaphore}. */
public final class SemaphoreRecipe implements DistributedSemaphore {
  private final RecipeContext context;
  private final WaitQueue queue;
  private final StoredNumber total;

  public SemaphoreRecipe(WaitQueue queue, int permits) {
    this.context = queue.context();
    this.queue = queue;
    this.total = new StoredNumber(context, queue.name(), permits);
  }

  @Override
  public Hold acquire(int permits) throws InterruptedException {
    return Objects.requireNonNull(acquire(permits, context.noDeadline()));
  }

  private @Nullable Hold acquire(int permits, Deadline deadline) throws InterruptedException {
    if (permits < 1) {
      throw new IllegalArgumentException("permits must be at least 1: " + permits);
    }
    total.create(deadline);
    return queue.acquire(
        Integer.toString(permits), (older, view) -> blockers(permits, older, view), deadline);
  }

  @Override
  public @Nullable Hold tryAcquire(int permits, Duration atMost) throws InterruptedException {
    return acquire(permits, context.deadline(atMost));
  }

  /**
   * Returns the key of the total and the newest earlier requests that together leave too few
   * permits, or an empty list if enough are available.
   */
  private List<Bytes> blockers(int permits, List<KeyValue> older, StoreView view) {
    List<Bytes> blockers = new ArrayList<>(List.of(total.key()));
    long left = total.in(view) - permits;
    for (int i = 0; i < older.size() && left >= 0; i++) {
      left -= StoredNumber.of(older.get(i));
      blockers.add(older.get(i).key());
    }
    return left >= 0 ? List.of() : blockers;
  }

  @Override
  public int available() {
    StoreView view = context.requests().state().await();
    long wanted = queue.keys(view).stream().mapToLong(StoredNumber::of).sum();
    return Math.clamp(total.in(view) - wanted, 0, Integer.MAX_VALUE);
  }

  @Override
  public void resize(int permits) {
    total.set(permits);
  }
}
