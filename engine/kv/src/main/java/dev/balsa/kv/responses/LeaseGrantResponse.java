package dev.balsa.kv.responses;

/**
 * The response to {@link dev.balsa.kv.requests.LeaseGrantRequest}.
 *
 * @param revision the store's revision after the request
 * @param id the lease ID; never 0
 * @param ttlSeconds the granted time to live
 */
public record LeaseGrantResponse(long revision, long id, long ttlSeconds)
    implements ControlResponse {}
