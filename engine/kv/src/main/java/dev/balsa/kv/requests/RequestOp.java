package dev.balsa.kv.requests;

/** A request that may also appear in a transaction, equivalent to etcd's {@code RequestOp}. */
public sealed interface RequestOp extends Request
    permits PutRequest, RangeRequest, DeleteRangeRequest, TxnRequest {}
