package dev.balsa.kv.responses;

import dev.balsa.kv.requests.ControlRequest;

/**
 * The response to a successful {@link ControlRequest} that has no other result.
 *
 * @param revision the store's revision after the request
 */
public record RevisionResponse(long revision) implements ControlResponse {}
