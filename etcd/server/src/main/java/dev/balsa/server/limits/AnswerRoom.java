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
 * Room for the long answer of one request. A write with a likely long answer takes it before it is
 * proposed: a refusal then comes while nothing has happened.
 */
public final class AnswerRoom {
  /** An answer of fewer bytes needs no room. */
  public static final int LONG_BYTES = 64 << 10;

  /** A range over more keys than this is taken for endless without a look at them. */
  private static final int KEYS_LOOKED_AT_MAX = 64;

  private AnswerRoom() {}

  /**
   * The room for the answer of a write: nothing if its answer would be short now, else twice its
   * present length, since values may grow until the write is applied.
   *
   * @param most the longest possible answer
   */
  public static long needed(Request write, StoreView now, long most) {
    long bytes = bytes(write, now);
    return bytes > LONG_BYTES ? Math.min(2 * bytes, most) : 0;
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

  /** The first keys stand for those that another order would select: a sort takes too long here. */
  private static long bytes(Bytes key, Bytes rangeEnd, long limit, StoreView now) {
    long count = Math.min(now.count(key, rangeEnd), limit > 0 ? limit : Long.MAX_VALUE);
    return count > KEYS_LOOKED_AT_MAX
        ? Integer.MAX_VALUE
        : now.range(RangeRequest.range(key, rangeEnd).withLimit(count)).kvs().stream()
            .mapToLong(KeyValue::sizeBytes)
            .sum();
  }
}
