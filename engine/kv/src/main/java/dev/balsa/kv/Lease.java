package dev.balsa.kv;

import dev.balsa.kv.requests.TickRequest;

/**
 * A lease. Leases are ordered by expiration time, then by ID.
 *
 * @param id the ID; never 0
 * @param ttlSeconds the granted time to live; at least 1
 * @param expiryMillis the log time at which the lease expires unless it is renewed
 */
public record Lease(long id, long ttlSeconds, long expiryMillis) implements Comparable<Lease> {
  /**
   * Adds the maximum tick length, because the next tick may count time from before the grant or
   * renewal.
   */
  static Lease startingAt(long logTimeMillis, long id, long ttlSeconds) {
    return new Lease(
        id, ttlSeconds, logTimeMillis + 1000 * ttlSeconds + TickRequest.ELAPSED_MILLIS_MAX);
  }

  /**
   * Returns the guaranteed remaining time at a log time, in whole seconds; 0 to {@link
   * #ttlSeconds}.
   */
  public long remainingSeconds(long logTimeMillis) {
    return Math.max(0, expiryMillis - TickRequest.ELAPSED_MILLIS_MAX - logTimeMillis) / 1000;
  }

  @Override
  public int compareTo(Lease other) {
    int order = Long.compare(expiryMillis, other.expiryMillis);
    return order != 0 ? order : Long.compare(id, other.id);
  }

  long contentHash() {
    return ContentHash.mixed(
        ContentHash.add(ContentHash.add(ContentHash.add(3, id), ttlSeconds), expiryMillis));
  }
}
