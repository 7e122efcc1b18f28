package dev.balsa.kv;

import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.tree.Tree;
import java.util.List;

/**
 * Makes the pairs of an old revision from those of a later one, by undoing the changes between
 * them.
 */
final class OldRevisions {
  /** Passing over so many changes counts as one visited key. */
  private static final int SCANNED_PER_VISIT = 16;

  /** The same for one key, which each chunk finds by an index. */
  private static final int INDEXED_PER_VISIT = 256;

  private OldRevisions() {}

  /** The number that etcd compares with: before its first compaction it is -1. */
  static long etcdCompactRevision(StoreView view) {
    return view.compactRevision() == 0 ? -1 : view.compactRevision();
  }

  /** Throws a {@link KvException} if the view cannot show a revision. */
  static void check(StoreView view, long revision) {
    if (revision > view.revision()) {
      throw new KvException(KvError.FUTURE_REVISION);
    }
    if (revision != 0 && revision < etcdCompactRevision(view)) {
      throw new KvException(KvError.COMPACTED);
    }
  }

  /**
   * A tree in which the keys of a request are as they were at its revision. Other keys may be of
   * any time.
   */
  static Tree treeFor(StoreView view, RangeRequest request, RequestBudget budget) {
    List<Change> later = view.history().from(request.revision() + 1);
    if (!request.rangeEnd().isEmpty()) {
      return undo(view.tree(), later, request.revision(), request.keys(), budget);
    }
    KeyValue pair = view.tree().find(request.key());
    if (pair == null || pair.modRevision() > request.revision()) {
      budget.visit(later.size() / INDEXED_PER_VISIT);
      Change next = view.history().firstAfter(request.revision(), request.key());
      pair = next == null ? null : next.before();
    }
    return pair == null ? Tree.EMPTY : Tree.EMPTY.with(pair);
  }

  /** Undoes, within a range, the changes that led from a revision to a tree. */
  static Tree undo(
      Tree tree, List<Change> changes, long revision, KeyRange keys, RequestBudget budget) {
    budget.visit(changes.size() / SCANNED_PER_VISIT);
    Tree undone = tree;
    for (Change change : changes.reversed()) {
      KeyValue before = change.before();
      // If the replaced pair is too new as well, an earlier change of the key decides.
      if ((before == null || before.modRevision() <= revision) && keys.contains(change.key())) {
        budget.visit();
        if (before != null) {
          undone = undone.with(before);
        } else if (undone.find(change.key()) != null) {
          undone = undone.without(change.key());
        }
      }
    }
    return undone;
  }
}
