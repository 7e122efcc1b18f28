package dev.balsa.internal.semaphore;

import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.holds.Acquisition;
import dev.balsa.internal.holds.KeyCreation;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.WaitQueue;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.DistributedSemaphore;
import dev.balsa.recipes.Hold;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A semaphore.
 *
 * @param initialPermits the number of permits if the semaphore does not exist
 */
public record SemaphoreRecipe(RecipeContext context, Bytes prefix, int initialPermits)
    implements DistributedSemaphore {
  private record Usage(int total, int available) {}

  /** Creates the semaphore in the cluster, unless it exists. */
  public static SemaphoreRecipe open(RecipeContext context, Bytes prefix, int permits) {
    requireNotNegative(permits);
    RetriedCode.check();
    Bytes key = WaitQueue.permitsKey(prefix);
    // A stale read is harmless, because an acquisition also creates a missing semaphore.
    if (context.read(new ReadMode.AtLeast(0), RangeRequest.of(key)).kvs().isEmpty()) {
      context.putIfAbsent(key, permits);
    }
    return new SemaphoreRecipe(context, prefix, permits);
  }

  private static void requireNotNegative(int permits) {
    if (permits < 0) {
      throw new IllegalArgumentException("permits must not be negative: " + permits);
    }
  }

  @Override
  public Hold acquire(int permits) throws InterruptedException {
    return Objects.requireNonNull(acquire(permits, context.noDeadline()));
  }

  private @Nullable Hold acquire(int permits, Deadline deadline) throws InterruptedException {
    if (permits < 1) {
      throw new IllegalArgumentException("permits must be at least 1: " + permits);
    }
    if (deadline.lengthNanos() == 0) {
      // A key that cannot be admitted would only make concurrent attempts fail, too.
      Usage usage = Retries.until(deadline, this::usage);
      WaitQueue.requireEnough(prefix, permits, usage.total);
      if (usage.available < permits) {
        return null;
      }
    }
    var guard =
        KeyCreation.Guard.creating(
            WaitQueue.permitsKey(prefix), Integer.toString(initialPermits), List.of());
    WaitQueue queue = WaitQueue.open(context, WaitQueue.Kind.SEMAPHORE, prefix);
    return new Acquisition(queue, Integer.toString(permits), guard, false, deadline).await();
  }

  @Override
  public @Nullable Hold tryAcquire(int permits, Duration timeout) throws InterruptedException {
    return acquire(permits, context.deadline(timeout));
  }

  /** Reads no more keys than there are permits, because each key takes at least one. */
  private Usage usage() {
    Bytes key = WaitQueue.permitsKey(prefix);
    int expected = initialPermits;
    while (true) {
      RangeRequest requests = RangeRequest.prefix(prefix).withLimit(expected + 1L);
      TxnResponse read =
          context.requests().read(ReadMode.LINEARIZABLE, RangeRequest.of(key), requests).await();
      List<KeyValue> stored = RecipeContext.range(read, 0).kvs();
      int total = stored.isEmpty() ? initialPermits : WaitQueue.permits(stored.getFirst());
      RangeResponse keys = RecipeContext.range(read, 1);
      if (!keys.more() || total <= expected) {
        long wanted =
            keys.kvs().stream()
                .filter(pair -> !pair.key().equals(key))
                .mapToLong(WaitQueue::permits)
                .sum();
        return new Usage(total, Math.clamp(total - wanted, 0, total));
      }
      expected = total;
    }
  }

  @Override
  public int permits() {
    return usage().total;
  }

  @Override
  public int available() {
    return usage().available;
  }

  @Override
  public void resize(int permits) {
    requireNotNegative(permits);
    Bytes value = Bytes.utf8(Integer.toString(permits));
    context
        .requests()
        .write(PutRequest.of(WaitQueue.permitsKey(prefix), value), PutResponse.class)
        .await();
  }

  @Override
  public void delete() {
    context
        .requests()
        .write(DeleteRangeRequest.of(WaitQueue.permitsKey(prefix)), DeleteRangeResponse.class)
        .await();
  }

  @Override
  public String toString() {
    return "semaphore " + RecipeContext.name(prefix);
  }
}
