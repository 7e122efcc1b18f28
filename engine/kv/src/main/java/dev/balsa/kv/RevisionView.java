package dev.balsa.kv;

import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The pairs of a store at one revision. Immutable. Unlike a {@link StoreView}, it retains no
 * history, except for the recent changes of a store with tables.
 */
public final class RevisionView {
  private final KeyIndex tree;
  private final UnaryOperator<KeyValue> loader;
  private final long revision;

  RevisionView(KeyIndex tree, UnaryOperator<KeyValue> loader, long revision) {
    this.loader = loader;
    this.tree = tree;
    this.revision = revision;
  }

  /** Returns the revision of the latest write in this view. */
  public long revision() {
    return revision;
  }

  /** Visits the pairs of a range in order, until the visitor returns false. See {@link #load}. */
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
    return Ranges.evaluate(tree, loader, revision, request, budget);
  }

  /** Returns one of this view's pairs with its value, like {@link StoreView#load}. */
  public KeyValue load(KeyValue pair) {
    return loader.apply(pair);
  }
}
