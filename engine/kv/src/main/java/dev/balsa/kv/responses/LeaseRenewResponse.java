package dev.balsa.kv.responses;

import dev.balsa.kv.requests.LeaseRenewRequest;
import java.util.List;

/**
 * The answer to {@link LeaseRenewRequest}.
 *
 * @param revision the store's revision afterwards
 * @param ttlSeconds for each id of the request the time to live, or 0 if there is no such lease
 */
public record LeaseRenewResponse(long revision, List<Long> ttlSeconds) implements ControlResponse {
  /** Copies the list. */
  public LeaseRenewResponse {
    ttlSeconds = List.copyOf(ttlSeconds);
  }
}
