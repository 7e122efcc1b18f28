package dev.balsa.kv.requests;

/** A client's request to the store. */
public sealed interface Request permits RequestOp, TakeRequest, ControlRequest {}
