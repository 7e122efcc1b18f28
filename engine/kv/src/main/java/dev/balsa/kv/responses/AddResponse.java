package dev.balsa.kv.responses;

import dev.balsa.kv.requests.AddRequest;

/**
 * The response to {@link AddRequest}.
 *
 * @param revision the revision of the write
 * @param sum the new value
 */
public record AddResponse(long revision, long sum) implements ResponseOp {}
