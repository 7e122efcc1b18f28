package dev.balsa.kv;

import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.tree.Tree;
import java.util.function.Predicate;

/**
 * The pairs of a store at one revision. Immutable. Unlike a {@link StoreView}, it retains no
 * history.
 */
public final class RevisionView {
  private final Tree tree;
  private final long revision;

  RevisionView(Tree tree, long revision) {
    this.tree = tree;
    this.revision = revision;
  }

  /** Returns the revision of the latest write in this view. */
  public long revision() {
    return revision;
  }

  /** Visits the pairs of a range in order, until the visitor returns false. */
  public void scan(KeyRange keys, Predicate<KeyValue> visitor) {
    tree.scan(keys, visitor);
  }

  /**
   * Reads a range within a budget. The request's revision is ignored, and the response has this
   * view's revision.
   *
   * @throws KvException if the budget is exceeded
   */
  public RangeResponse range(RangeRequest request, RequestBudget budget) {
    return Ranges.evaluate(tree, revision, request, budget);
  }
}
