package dev.balsa.kv;

import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.TxnResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes large responses to the callers that wait for them on this member, without encoding them.
 * The result of such a command, which every member computes, is the response without its pairs.
 * Thread-safe.
 */
public final class ResponseWaiters {
  /** A response whose pairs exceed this size goes to its waiter. */
  public static final int INLINE_BYTES_MAX = 2048;

  /**
   * A large response.
   *
   * @param response the response, which retains its pairs even after they are compacted
   * @param heapBytes see {@link RequestBudget#responseHeapBytes}
   * @param view the view from which the response still reads pairs, or null if it holds them all
   */
  public record Delivery(ResponseOp response, long heapBytes, @Nullable StoreView view) {}

  private final Map<Long, Waiter> waiters = new ConcurrentHashMap<>();

  /** Creates an instance without waiters. */
  public ResponseWaiters() {}

  /**
   * Registers a waiter, which the caller must close once its proposal has completed.
   *
   * @param id a positive number that no other outstanding command in the cluster has; a random
   *     number suffices
   */
  public Waiter register(long id) {
    Waiter waiter = new Waiter(id);
    waiters.put(id, waiter);
    return waiter;
  }

  /** Passes a response to its waiter, if that is on this member, and returns it without pairs. */
  ResponseOp deliver(long id, Delivery delivery) {
    Waiter waiter = waiters.get(id);
    if (waiter != null) {
      waiter.delivery = delivery;
    }
    return withoutPairs(delivery.response());
  }

  private static ResponseOp withoutPairs(ResponseOp response) {
    return switch (response) {
      case PutResponse put -> new PutResponse(put.revision(), null);
      case PutSequentialResponse put -> put;
      case AddResponse add -> add;
      case RangeResponse range ->
          new RangeResponse(range.revision(), List.of(), range.more(), range.count());
      case DeleteRangeResponse delete ->
          new DeleteRangeResponse(delete.revision(), delete.deleted(), List.of());
      case TxnResponse txn ->
          new TxnResponse(
              txn.revision(),
              txn.succeeded(),
              txn.responses().stream().map(ResponseWaiters::withoutPairs).toList());
    };
  }

  /** A caller that waits for the response to one command. */
  public final class Waiter implements AutoCloseable {
    private final long id;
    private volatile @Nullable Delivery delivery;

    private Waiter(long id) {
      this.id = id;
    }

    /**
     * Returns the response once the command has been applied, or null if the command's result is
     * the entire response.
     */
    public @Nullable Delivery delivery() {
      return delivery;
    }

    /** Stops waiting. A response that has been delivered remains available. */
    @Override
    public void close() {
      waiters.remove(id, this);
    }
  }
}
