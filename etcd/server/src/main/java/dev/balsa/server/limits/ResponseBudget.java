package dev.balsa.server.limits;

import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import java.util.stream.Stream;

/**
 * Estimates the memory needed for a large response. A write reserves it before it is proposed, so
 * that a rejection happens before the write has any effect.
 */
public final class ResponseBudget {
  /** The size above which a response needs a reservation. */
  public static final int LARGE_BYTES = 64 << 10;

  /** Ranges with more keys than this are treated as unbounded, without reading them. */
  private static final int KEYS_SCANNED_MAX = 64;

  private ResponseBudget() {}

  /**
   * Returns the number of bytes to reserve for a write's response: 0 if it would currently be
   * small, otherwise twice its current size, because values may grow before the write is applied.
   *
   * @param bytesMax the maximum response size
   */
  public static long needed(Request write, StoreView now, long bytesMax) {
    long bytes = bytes(write, now);
    return bytes > LARGE_BYTES ? Math.min(2 * bytes, bytesMax) : 0;
  }

  private static long bytes(Request request, StoreView now) {
    return switch (request) {
      case PutRequest put -> put.prevKv() ? bytes(put.key(), Bytes.EMPTY, 0, now) : 0;
      case PutSequentialRequest put -> 0;
      case TakeRequest take -> 0;
      case AddRequest add -> 0;
      case ControlRequest control -> 0;
      case DeleteRangeRequest delete ->
          delete.prevKv() ? bytes(delete.key(), delete.rangeEnd(), 0, now) : 0;
      case RangeRequest range ->
          range.countOnly() ? 0 : bytes(range.key(), range.rangeEnd(), range.limit(), now);
      case TxnRequest txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream())
              .mapToLong(op -> bytes(op, now))
              .sum();
    };
  }

  /**
   * Estimates a range's size from its first keys, regardless of the sort order, because sorting is
   * too slow here.
   */
  private static long bytes(Bytes key, Bytes rangeEnd, long limit, StoreView now) {
    long count = Math.min(now.count(key, rangeEnd), limit > 0 ? limit : Long.MAX_VALUE);
    return count > KEYS_SCANNED_MAX
        ? Integer.MAX_VALUE
        : now.range(RangeRequest.range(key, rangeEnd).withLimit(count)).kvs().stream()
            .mapToLong(KeyValue::sizeBytes)
            .sum();
  }
}
