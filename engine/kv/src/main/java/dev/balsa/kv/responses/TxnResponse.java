package dev.balsa.kv.responses;

import java.util.List;

/**
 * The response to {@link dev.balsa.kv.requests.TxnRequest}.
 *
 * @param revision the revision of the writes, or the store's revision if there were none
 * @param succeeded whether all conditions held
 * @param responses one response per executed operation, in order
 */
public record TxnResponse(long revision, boolean succeeded, List<ResponseOp> responses)
    implements ResponseOp {
  /** Copies the list. */
  public TxnResponse {
    responses = List.copyOf(responses);
  }
}
