package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves the ranges of clients that read a store page by page. Each page reports how many keys
 * remain, which at a past revision costs a step for each of them that has changed since. This class
 * remembers recent counts, so that it only needs to count the keys between two pages. It retains no
 * view. Thread-safe.
 */
public final class RecentCounts {
  private static final int COUNTS_MAX = 32;

  /** A range with larger bounds is not remembered, because no client is charged for the memory. */
  private static final int BOUNDS_BYTES_MAX = 16 << 10;

  private record Count(long revision, KeyRange keys, long count) {
    boolean precedes(long otherRevision, KeyRange rest) {
      return revision == otherRevision
          && Objects.equals(keys.to(), rest.to())
          && keys.contains(rest.from());
    }
  }

  /** The newest comes first. */
  private final Deque<Count> counts = new ArrayDeque<>();

  /** Creates an instance for one store. */
  public RecentCounts() {}

  /**
   * Reads a range like {@link StoreView#range(RangeRequest, RequestBudget)}. A range in key order
   * is exempt from the budget's limit on visits, as in etcd, so the response does not depend on
   * what this instance remembers.
   */
  public RangeResponse range(StoreView view, RangeRequest request, RequestBudget budget) {
    if (request.key().isEmpty()
        || request.rangeEnd().isEmpty()
        || request.sortTarget() != SortTarget.KEY) {
      return view.range(request, budget);
    }
    budget.removeLimitOnVisits();
    RevisionView pairs = view.at(Math.max(0, request.revision()));
    long revision = request.revision() > 0 ? request.revision() : view.revision();
    KeyRange keys = request.keys();
    Count earlier = pairs.pastRevision() == 0 ? null : find(revision, keys);
    long count =
        earlier == null
            ? pairs.count(keys, budget)
            : earlier.count - pairs.count(new KeyRange(earlier.keys.from(), keys.from()), budget);
    if (!request.countOnly() && !RangeEvaluator.isBounded(request)) {
      budget.expectResponse(request.limit() > 0 ? Math.min(request.limit(), count) : count);
    }
    RangeResponse response =
        RangeEvaluator.evaluate(pairs, view.revision(), request, count, budget);
    if (response.more()
        && request.key().length() + request.rangeEnd().length() <= BOUNDS_BYTES_MAX) {
      // The keys of a request may share their array with the rest of its message.
      KeyRange copy =
          KeyRange.of(
              Bytes.wrap(request.key().toArray()), Bytes.wrap(request.rangeEnd().toArray()));
      replace(earlier, new Count(revision, copy, count));
    }
    return response;
  }

  /**
   * Executes a read-only transaction like {@link StoreView#txn}. One that only wraps a range, as
   * those of the library do, is treated like that {@link #range}.
   */
  public TxnResponse txn(StoreView view, TxnRequest request, RequestBudget budget) {
    if (request.compare().isEmpty()
        && request.failure().isEmpty()
        && request.success().size() == 1
        && request.success().getFirst() instanceof RangeRequest range
        && range.revision() >= 0) {
      return new TxnResponse(view.revision(), true, List.of(range(view, range, budget)));
    }
    return view.txn(request, budget);
  }

  private synchronized @Nullable Count find(long revision, KeyRange keys) {
    return counts.stream().filter(each -> each.precedes(revision, keys)).findFirst().orElse(null);
  }

  private synchronized void replace(@Nullable Count earlier, Count count) {
    if (!counts.remove(earlier) && counts.size() == COUNTS_MAX) {
      counts.removeLast();
    }
    counts.addFirst(count);
  }
}
