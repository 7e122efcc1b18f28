package dev.balsa.kv.requests;

/**
 * Revokes a lease and deletes its keys in one revision. The response is a {@code RevisionResponse}
 * or {@link KvError#LEASE_NOT_FOUND}.
 *
 * @param id the lease ID
 */
public record LeaseRevokeRequest(long id) implements ControlRequest {}
