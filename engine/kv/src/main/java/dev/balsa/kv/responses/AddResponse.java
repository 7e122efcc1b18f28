package dev.balsa.kv.responses;

import dev.balsa.kv.requests.AddRequest;

/**
 * The answer to {@link AddRequest}.
 *
 * @param revision the revision of the write
 * @param sum the number afterwards
 */
public record AddResponse(long revision, long sum) implements Response {}
