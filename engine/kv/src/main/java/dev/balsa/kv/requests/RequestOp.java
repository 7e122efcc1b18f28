package dev.balsa.kv.requests;

/**
 * A request that may also appear in a transaction. These are the kinds of etcd's {@code RequestOp},
 * plus {@link PutSequentialRequest} and {@link AddRequest}.
 */
public sealed interface RequestOp extends Request
    permits PutRequest,
        RangeRequest,
        DeleteRangeRequest,
        TxnRequest,
        PutSequentialRequest,
        AddRequest {}
