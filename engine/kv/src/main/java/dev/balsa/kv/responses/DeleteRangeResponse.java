package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KeyValue;
import java.util.List;

/**
 * The response to {@link dev.balsa.kv.requests.DeleteRangeRequest}.
 *
 * @param revision the revision of the deletion, or the store's revision if no key matched
 * @param deleted the number of deleted keys
 * @param prevKvs the deleted pairs, if requested
 */
public record DeleteRangeResponse(long revision, long deleted, List<KeyValue> prevKvs)
    implements ResponseOp {
  /** Copies the list. */
  public DeleteRangeResponse {
    prevKvs = PairList.copyOf(prevKvs);
  }
}
