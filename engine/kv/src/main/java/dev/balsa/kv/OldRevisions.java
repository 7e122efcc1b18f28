package dev.balsa.kv;

import dev.balsa.kv.history.Change;
import dev.balsa.kv.history.ChangeCursor;
import dev.balsa.kv.history.History;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;

/** Reconstructs a past revision by undoing the changes made since. */
final class OldRevisions {
  /** The number of scanned changes that count as one visited key. */
  private static final int SCANNED_PER_VISIT = 16;

  /** The number of changes that count as one visited key in an indexed single-key lookup. */
  private static final int INDEXED_PER_VISIT = 256;

  /** The same for a command, which may scan tables while all other commands wait. */
  private static final int SCANNED_PER_VISIT_OF_COMMAND = 4;

  private OldRevisions() {}

  /** Returns the compaction revision as etcd represents it: -1 before the first compaction. */
  static long etcdCompactRevision(StoreView view) {
    return view.compactRevision() == 0 ? -1 : view.compactRevision();
  }

  /** Throws a {@link KvException} if the revision is compacted or in the future. */
  static void check(StoreView view, long revision) {
    if (revision > view.revision()) {
      throw new KvException(KvError.FUTURE_REVISION);
    }
    if (revision != 0 && revision < etcdCompactRevision(view)) {
      throw new KvException(KvError.COMPACTED);
    }
  }

  /**
   * Returns a tree in which the requested keys have their state at the requested revision. The
   * state of other keys is unspecified.
   */
  static KeyIndex treeFor(StoreView view, RangeRequest request, RequestBudget budget) {
    if (!request.rangeEnd().isEmpty()) {
      return undo(view.tree(), view.history(), request.revision(), request.keys(), budget);
    }
    KeyValue pair = view.tree().find(request.key());
    if (pair == null || pair.modRevision() > request.revision()) {
      scan(view.history(), request.revision(), INDEXED_PER_VISIT, budget);
      pair = view.history().pairAt(request.revision(), request.key(), pair, budget::poll);
    }
    return pair == null ? KeyIndex.EMPTY : KeyIndex.EMPTY.with(null, pair);
  }

  /**
   * Undoes the changes made to a key range after the revision. Each counts as a change in the
   * budget, because pairs from tables are not shared with the store.
   */
  static KeyIndex undo(
      KeyIndex tree, History history, long revision, KeyRange keys, RequestBudget budget) {
    scan(history, revision, SCANNED_PER_VISIT, budget);
    KeyIndex undone = tree;
    ChangeCursor changes = history.backwardTo(revision + 1);
    for (Change change = changes.next(); change != null; change = changes.next()) {
      budget.poll();
      KeyValue before = change.before();
      // If the replaced pair is also too new, an earlier change to the key determines the result.
      if ((before == null || before.modRevision() <= revision) && keys.contains(change.key())) {
        budget.visit();
        budget.change(change.key(), 0);
        KeyValue current = undone.find(change.key());
        if (before != null) {
          undone = undone.with(current, before);
        } else if (current != null) {
          undone = undone.without(current);
        }
      }
    }
    return undone;
  }

  private static void scan(History history, long revision, int perVisit, RequestBudget budget) {
    int divisor = budget.isOfCommand() ? SCANNED_PER_VISIT_OF_COMMAND : perVisit;
    budget.visit(history.countFrom(revision + 1) / divisor);
  }
}
