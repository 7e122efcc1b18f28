package dev.balsa.kv.responses;

import dev.balsa.kv.requests.LeaseGrantRequest;

/**
 * The answer to {@link LeaseGrantRequest}.
 *
 * @param revision the store's revision afterwards
 * @param id the id of the lease, never 0
 * @param ttlSeconds the granted time to live
 */
public record LeaseGrantResponse(long revision, long id, long ttlSeconds)
    implements ControlResponse {}
