package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Determines which keys may be stale because a {@linkplain StoreSalvage salvage} did not apply some
 * requests. Their outcome is unknown, so both branches of a transaction count. Not thread-safe.
 */
public final class SkippedRequests {
  private final Set<KeyRange> ranges = new LinkedHashSet<>();
  private final Set<Long> revokedLeases = new HashSet<>();
  private long logTimeMillis = -1;

  /** Records a request that was not applied. */
  public void add(Request request) {
    switch (request) {
      case RangeRequest ignored -> {}
      case TxnRequest txn -> {
        txn.success().forEach(this::add);
        txn.failure().forEach(this::add);
      }
      case LeaseRevokeRequest revoke -> revokedLeases.add(revoke.id());
      case TickRequest tick ->
          logTimeMillis = Math.max(logTimeMillis, tick.fromMillis() + tick.elapsedMillis());
      default -> KeyRange.accessedBy(request).forEach(ranges::add);
    }
  }

  /**
   * Returns the ranges that the requests may have written or deleted.
   *
   * @param damaged the state before the requests, whose tables are not read
   * @param copy the readable part of that state, in which the leases have started anew
   * @param hasUnknown whether further requests are unknown, so that {@link KeyRange#ALL} applies
   */
  public List<KeyRange> staleRanges(StoreView damaged, StoreView copy, boolean hasUnknown) {
    // A tick also ends the leases that were already due.
    long nowMillis = logTimeMillis < 0 ? -1 : Math.max(logTimeMillis, damaged.logTimeMillis());
    for (Lease lease : copy.leases().all()) {
      // The copy also has the leases that only their keys still name.
      Lease original = damaged.leases().get(lease.id());
      if (original == null
          || revokedLeases.contains(lease.id())
          || original.expiryMillis() <= nowMillis) {
        copy.leases().keys(lease.id()).forEach(key -> ranges.add(KeyRange.of(key, Bytes.EMPTY)));
      }
    }
    if (hasUnknown) {
      ranges.add(KeyRange.ALL);
    }
    return List.copyOf(ranges);
  }
}
