package dev.balsa.kv.requests;

import java.util.List;

/**
 * Gives leases their full time to live again. The answer is a {@link
 * dev.balsa.kv.responses.LeaseRenewResponse}.
 *
 * @param ids the leases; an id may be unknown or repeated
 */
public record LeaseRenewRequest(List<Long> ids) implements ControlRequest {
  /** Copies the list. */
  public LeaseRenewRequest {
    ids = List.copyOf(ids);
  }
}
