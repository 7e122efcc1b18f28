package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.log.files.DeletedFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves range reads and caches the revisions that clients are paginating through, so that later
 * pages cost no more than the first, regardless of concurrent writes. Thread-safe.
 */
public final class RecentViews {
  /*
   * A cached tree shares its pairs with the store and its history, so it costs only the nodes that
   * later writes replaced. It must be evicted when its revision is compacted.
   *
   * With tables, it also costs the pairs that were undone, and after the next spill the pairs that
   * were in memory. It pins no files, so it is rebuilt if a merge has deleted one that it needs.
   */

  static final int VIEWS_MAX = 32;
  static final long KEPT_NANOS = 60_000_000_000L;
  static final long WITH_TABLES_BYTES_MAX = 32 << 20;
  private static final long SWEEP_NANOS = 100_000_000;

  /**
   * The cached trees may lag by this many changes in total, or by the store's key count if that is
   * greater.
   */
  private static final long LAG_LIMIT_MIN = 10_000;

  /**
   * The memory of a cached tree in a store with tables.
   *
   * @param ownBytes what only this tree retains
   * @param tablesRevision identifies the layer of unspilled pairs on which the tree is based
   * @param layerBytes the size of that layer when the tree was built
   */
  private record Cost(long ownBytes, long tablesRevision, long layerBytes) {
    static Cost of(StoreView source, long undoneBytes) {
      return new Cost(
          undoneBytes + (source.hasTables() ? source.nodeBytesSince(source.revision()) : 0),
          source.history().tablesRevision(),
          source.hasTables() ? source.tree().writtenBytes() : source.sizeBytes());
    }
  }

  /** A tree in which the keys of the range have their state at the revision. */
  private record Kept(long revision, KeyRange keys, KeyIndex tree, Cost cost, long usedNanos) {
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
    if (revision == view.revision()) {
      Kept current = new Kept(revision, KeyRange.ALL, view.tree(), Cost.of(view, 0), nowNanos);
      return read(current, view, request, budget, nowNanos);
    }
    Kept found = find(view, revision, request.keys());
    if (found != null) {
      try {
        return read(found, view, request, budget, nowNanos);
      } catch (DeletedFileException merged) {
        evict(found);
      }
    }
    long heldBytes = budget.heldBytes();
    KeyIndex tree = OldRevisions.treeFor(view, request, budget);
    Cost cost = Cost.of(view, budget.heldBytes() - heldBytes);
    Kept built = new Kept(revision, request.keys(), tree, cost, nowNanos);
    return read(built, view, request, budget, nowNanos);
  }

  private RangeResponse read(
      Kept from, StoreView view, RangeRequest request, RequestBudget budget, long nowNanos) {
    RangeResponse response =
        Ranges.evaluate(from.tree, view::load, view.revision(), request, budget);
    if (response.more()) {
      keep(new Kept(from.revision, from.keys, from.tree, from.cost, nowNanos), view);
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
    retainedBytes = view.hasTables() ? trimToBytes(view) : trimToLag(view);
  }

  /** Evicts the least recently used trees, and returns the memory of the others. */
  private long trimToLag(StoreView view) {
    long behind = 0;
    for (int i = 1; i < kept.size(); i++) {
      behind += view.history().countFrom(kept.get(i).revision + 1);
      if (i == VIEWS_MAX || behind > Math.max(LAG_LIMIT_MIN, view.keyCount())) {
        kept.subList(i, kept.size()).clear();
      }
    }
    return kept.stream().mapToLong(each -> view.nodeBytesSince(each.revision)).sum();
  }

  /** Like {@link #trimToLag}, but reads no table. Trees that share a layer count it once. */
  private long trimToBytes(StoreView view) {
    Map<Long, Long> layers = new HashMap<>();
    long bytes = 0;
    int count = 0;
    for (Iterator<Kept> trees = kept.iterator(); trees.hasNext(); ) {
      Cost cost = trees.next().cost;
      long layerBytes =
          cost.tablesRevision == view.history().tablesRevision() ? 0 : cost.layerBytes;
      long added =
          cost.ownBytes + Math.max(0, layerBytes - layers.getOrDefault(cost.tablesRevision, 0L));
      if (count == VIEWS_MAX || bytes + added > WITH_TABLES_BYTES_MAX) {
        trees.remove();
      } else {
        layers.merge(cost.tablesRevision, layerBytes, Math::max);
        bytes += added;
        count++;
      }
    }
    return bytes;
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

  /** A view cannot load the values of pairs that were spilled after it was published. */
  private synchronized @Nullable Kept find(StoreView view, long revision, KeyRange keys) {
    return kept.stream()
        .filter(each -> each.covers(revision, keys))
        .filter(each -> each.cost.tablesRevision <= view.history().tablesRevision())
        .findFirst()
        .orElse(null);
  }

  private synchronized void evict(Kept covering) {
    kept.removeIf(each -> covering.covers(each.revision, each.keys));
  }

  private synchronized void keep(Kept used, StoreView view) {
    evict(used);
    kept.addFirst(used);
    sweep(view, used.usedNanos);
  }
}
