package dev.balsa.kv.responses;

import dev.balsa.kv.requests.LeaseGrantRequest;

/**
 * The response to {@link LeaseGrantRequest}.
 *
 * @param revision the store's revision after the request
 * @param id the lease ID; never 0
 * @param ttlSeconds the granted time to live
 */
public record LeaseGrantResponse(long revision, long id, long ttlSeconds)
    implements ControlResponse {}
