package dev.balsa.kv.requests;

/**
 * Ends a lease and deletes its keys in one revision. The answer is a {@link
 * dev.balsa.kv.responses.RevisionResponse} or {@link KvError#LEASE_NOT_FOUND}.
 *
 * @param id the id of the lease
 */
public record LeaseRevokeRequest(long id) implements ControlRequest {}
