package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.member.Deadline;
import dev.balsa.recipes.holds.RecipeContext;
import dev.balsa.recipes.holds.WaitQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Permits that all members share: first come, first served, so a large request is not overtaken.
 * The permits of a program that dies come back by themselves. Errors, time limits and threads are
 * as in {@link DistributedLock}.
 */
public final class DistributedSemaphore {
  private final RecipeContext context;
  private final WaitQueue queue;
  private final StoredNumber total;

  /** Programs call {@link Balsa#semaphore}. */
  public DistributedSemaphore(WaitQueue queue, int permits) {
    this.context = queue.context();
    this.queue = queue;
    this.total = new StoredNumber(context, queue.name(), permits);
  }

  /**
   * Waits until this program has some permits.
   *
   * @param permits from 1. A request for more than the semaphore has waits for a {@link #resize},
   *     and later requests wait behind it
   */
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

  /** As {@link #acquire(int)}; null if the time is over first. */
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

  /** How many permits a new request would get at once; from 0. */
  public int available() {
    StoreView view = context.requests().state().await();
    long wanted = queue.keys(view).stream().mapToLong(StoredNumber::of).sum();
    return Math.clamp(total.in(view) - wanted, 0, Integer.MAX_VALUE);
  }

  /**
   * Sets the number of all permits. Holders keep theirs, also if they have more than that.
   *
   * @param permits from 0
   */
  public void resize(int permits) {
    total.set(permits);
  }
}
