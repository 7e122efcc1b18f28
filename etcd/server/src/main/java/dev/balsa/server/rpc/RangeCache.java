package dev.balsa.server.rpc;

import dev.balsa.kv.RecentViews;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.server.limits.ClientAccount;
import dev.balsa.server.memory.MemoryBudget;
import dev.balsa.server.memory.Reservation;
import dev.balsa.server.memory.Use;

/**
 * Reads ranges through {@link RecentViews}, and empties that cache if the budget has no memory for
 * it. Thread-safe.
 */
public final class RangeCache {
  /** The reservation changes in steps of this size, so that most reads take no lock. */
  private static final long STEP_BYTES = 256 << 10;

  private final RecentViews recent = new RecentViews();
  private final Reservation memory;

  /** Creates a cache for a store, whose memory counts as that of the given account. */
  public RangeCache(Store store, MemoryBudget budget, ClientAccount owner) {
    this.memory =
        budget.open(owner, _ -> recent.clear()).newReservation(Use.VIEW, _ -> recent.clear());
    store.addListener(view -> {
      recent.expire(view, System.nanoTime());
      charge();
    });
  }

  /** Reads a range like {@link StoreView#range(RangeRequest, RequestBudget)}. */
  public RangeResponse range(StoreView view, RangeRequest request, RequestBudget budget) {
    RangeResponse response = recent.range(view, request, budget, System.nanoTime());
    charge();
    return response;
  }

  private void charge() {
    long bytes = recent.retainedBytes() / STEP_BYTES * STEP_BYTES;
    if (bytes != memory.bytes() && !memory.tryResize(bytes)) {
      recent.clear();
      memory.release();
    }
  }
}
