package dev.balsa.kv.requests;

import java.util.List;

/**
 * Resets the time to live of leases. The response is a {@code LeaseRenewResponse}.
 *
 * @param ids the lease IDs, which may be unknown or repeated
 */
public record LeaseRenewRequest(List<Long> ids) implements ControlRequest {
  /** Copies the list. */
  public LeaseRenewRequest {
    ids = List.copyOf(ids);
  }
}
