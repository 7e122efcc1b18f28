package dev.balsa.kv.responses;

/**
 * The response to {@link dev.balsa.kv.requests.AddRequest}.
 *
 * @param revision the revision of the write
 * @param sum the new value
 */
public record AddResponse(long revision, long sum) implements ResponseOp {}
