package dev.balsa.kv.responses;

import dev.balsa.kv.requests.ControlRequest;

/**
 * The answer to a {@link ControlRequest} that was done and has no other result.
 *
 * @param revision the store's revision afterwards
 */
public record RevisionResponse(long revision) implements ControlResponse {}
