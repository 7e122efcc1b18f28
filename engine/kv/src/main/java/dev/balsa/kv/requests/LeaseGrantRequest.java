package dev.balsa.kv.requests;

/**
 * Creates a lease. The response is a {@link dev.balsa.kv.responses.LeaseGrantResponse}, {@link
 * KvError#LEASE_EXISTS}, {@link KvError#LEASE_TTL_TOO_LARGE} or {@link KvError#NO_SPACE}.
 *
 * @param id the lease ID, or 0 to let the store choose a positive one
 * @param ttlSeconds the time to live, at most {@link #TTL_SECONDS_MAX}; values below 1 are treated
 *     as 1
 */
public record LeaseGrantRequest(long id, long ttlSeconds) implements ControlRequest {
  /** The maximum time to live, as in etcd. */
  public static final long TTL_SECONDS_MAX = 9_000_000_000L;
}
