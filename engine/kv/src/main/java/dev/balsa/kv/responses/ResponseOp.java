package dev.balsa.kv.responses;

import dev.balsa.kv.requests.RequestOp;

/** The response to a {@link RequestOp}, equivalent to etcd's {@code ResponseOp}. */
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
