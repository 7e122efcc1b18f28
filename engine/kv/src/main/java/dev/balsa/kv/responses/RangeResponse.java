package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KeyValue;
import java.util.List;

/**
 * The response to {@link dev.balsa.kv.requests.RangeRequest}.
 *
 * @param revision the store's revision
 * @param kvs the pairs, in the requested order
 * @param more whether the limit excluded any pairs
 * @param count the number of keys in the range, ignoring the limit and the revision filters
 */
public record RangeResponse(long revision, List<KeyValue> kvs, boolean more, long count)
    implements ResponseOp {
  /** Copies the list. */
  public RangeResponse {
    kvs = PairList.copyOf(kvs);
  }
}
