package dev.balsa.kv.responses;

import dev.balsa.kv.requests.TickRequest;
import java.util.List;

/**
 * The answer to {@link TickRequest}.
 *
 * @param revision the store's revision afterwards
 * @param expired the ids of the leases that the tick has ended, in that order
 */
public record TickResponse(long revision, List<Long> expired) implements ControlResponse {
  /** Copies the list. */
  public TickResponse {
    expired = List.copyOf(expired);
  }
}
