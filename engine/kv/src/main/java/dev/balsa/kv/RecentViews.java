package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves range reads and caches the revisions that clients are paginating through, so that later
 * pages cost no more than the first, regardless of concurrent writes. Thread-safe.
 */
public final class RecentViews {
  /*
   * A cached tree shares its pairs with the store and its history, so it costs only the nodes that
   * later writes replaced. It must be evicted when its revision is compacted.
   */

  static final int VIEWS_MAX = 32;
  static final long KEPT_NANOS = 60_000_000_000L;
  private static final long SWEEP_NANOS = 100_000_000;

  /**
   * The cached trees may lag by this many changes in total, or by the store's key count if that is
   * greater.
   */
  private static final long LAG_LIMIT_MIN = 10_000;

  /** A tree in which the keys of the range have their state at the revision. */
  private record Kept(long revision, KeyRange keys, KeyIndex tree, long usedNanos) {
    boolean covers(long wantedRevision, KeyRange wanted) {
      Bytes to = keys.to();
      return revision == wantedRevision
          && keys.from().compareTo(wanted.from()) <= 0
          && (to == null || (wanted.to() != null && wanted.to().compareTo(to) <= 0));
    }
  }

  /** Ordered from most to least recently used. */
  private final List<Kept> kept = new ArrayList<>();

  private volatile long sweptCompactRevision;
  private volatile long sweptNanos;
  private volatile int sweptRestores;
  private volatile long retainedBytes;

  /** Creates an empty cache. */
  public RecentViews() {}

  /**
   * Reads a range like {@link StoreView#range(RangeRequest, RequestBudget)}.
   *
   * @param view a view of the same store in every call
   */
  public RangeResponse range(
      StoreView view, RangeRequest request, RequestBudget budget, long nowNanos) {
    if (request.key().isEmpty() || request.rangeEnd().isEmpty()) {
      return view.range(request, budget);
    }
    long revision = request.revision() > 0 ? request.revision() : view.revision();
    OldRevisions.check(view, revision);
    Kept found =
        revision == view.revision()
            ? new Kept(revision, KeyRange.ALL, view.tree(), nowNanos)
            : find(revision, request.keys());
    if (found == null) {
      found =
          new Kept(revision, request.keys(), OldRevisions.treeFor(view, request, budget), nowNanos);
    }
    RangeResponse response = Ranges.evaluate(found.tree, view::load, view.revision(), request, budget);
    if (response.more()) {
      keep(new Kept(revision, found.keys, found.tree, nowNanos), view);
    }
    return response;
  }

  /**
   * Evicts revisions that are compacted, unused for a minute, or too expensive to retain. Cheap
   * enough to call for every new view.
   */
  public void expire(StoreView view, long nowNanos) {
    if (view.compactRevision() != sweptCompactRevision
        || view.discarded().restores() != sweptRestores
        || Math.abs(nowNanos - sweptNanos) >= SWEEP_NANOS) {
      sweep(view, nowNanos);
    }
  }

  private synchronized void sweep(StoreView view, long nowNanos) {
    sweptCompactRevision = view.compactRevision();
    sweptNanos = nowNanos;
    if (view.discarded().restores() != sweptRestores) {
      sweptRestores = view.discarded().restores();
      kept.clear();
    }
    kept.removeIf(
        each -> each.revision < view.compactRevision() || nowNanos - each.usedNanos >= KEPT_NANOS);
    long behind = 0;
    for (int i = 1; i < kept.size(); i++) {
      behind += view.history().countFrom(kept.get(i).revision + 1);
      if (i == VIEWS_MAX || behind > Math.max(LAG_LIMIT_MIN, view.keyCount())) {
        kept.subList(i, kept.size()).clear();
      }
    }
    retainedBytes = kept.stream().mapToLong(each -> view.nodeBytesSince(each.revision)).sum();
  }

  /** Returns an upper bound for the memory that only this cache retained at its last sweep. */
  public long retainedBytes() {
    return retainedBytes;
  }

  /** Evicts all revisions. */
  public synchronized void clear() {
    kept.clear();
    retainedBytes = 0;
  }

  synchronized int size() {
    return kept.size();
  }

  private synchronized @Nullable Kept find(long revision, KeyRange keys) {
    return kept.stream().filter(each -> each.covers(revision, keys)).findFirst().orElse(null);
  }

  private synchronized void keep(Kept used, StoreView view) {
    kept.removeIf(each -> used.covers(each.revision, each.keys));
    kept.addFirst(used);
    sweep(view, used.usedNanos);
  }
}
