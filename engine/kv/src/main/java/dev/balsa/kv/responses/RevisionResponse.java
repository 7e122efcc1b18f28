package dev.balsa.kv.responses;

/**
 * The response to a successful {@link dev.balsa.kv.requests.ControlRequest} that has no other
 * result.
 *
 * @param revision the store's revision after the request
 */
public record RevisionResponse(long revision) implements ControlResponse {}
