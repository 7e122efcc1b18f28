package dev.balsa.kv.responses;

import java.util.List;

/**
 * The response to {@link dev.balsa.kv.requests.TickRequest}.
 *
 * @param revision the store's revision after the request
 * @param expired the IDs of the leases that expired, in order of expiration
 */
public record TickResponse(long revision, List<Long> expired) implements ControlResponse {
  /** Copies the list. */
  public TickResponse {
    expired = List.copyOf(expired);
  }
}
