package dev.balsa.kv.responses;

/**
 * The response to a {@link dev.balsa.kv.requests.RequestOp}, equivalent to etcd's {@code
 * ResponseOp}.
 */
public sealed interface ResponseOp extends Response
    permits PutResponse,
        RangeResponse,
        DeleteRangeResponse,
        TxnResponse,
        PutSequentialResponse,
        AddResponse {
  /** Returns the store's revision when the response was created. */
  long revision();
}
