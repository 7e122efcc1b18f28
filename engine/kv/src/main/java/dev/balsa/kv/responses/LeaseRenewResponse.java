package dev.balsa.kv.responses;

import java.util.List;

/**
 * The response to {@link dev.balsa.kv.requests.LeaseRenewRequest}.
 *
 * @param revision the store's revision after the request
 * @param ttlSeconds the time to live of each requested lease, or 0 if the lease does not exist
 */
public record LeaseRenewResponse(long revision, List<Long> ttlSeconds) implements ControlResponse {
  /** Copies the list. */
  public LeaseRenewResponse {
    ttlSeconds = List.copyOf(ttlSeconds);
  }
}
