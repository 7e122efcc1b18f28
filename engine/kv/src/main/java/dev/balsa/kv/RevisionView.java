package dev.balsa.kv;

import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.tree.Tree;
import java.util.function.Predicate;

/**
 * The pairs of a store at one revision. Immutable. Unlike a {@link StoreView} it keeps no history
 * in memory.
 */
public final class RevisionView {
  private final Tree tree;
  private final long revision;

  RevisionView(Tree tree, long revision) {
    this.tree = tree;
    this.revision = revision;
  }

  /** The revision of the latest write that this view shows. */
  public long revision() {
    return revision;
  }

  /** Visits the pairs of a range in order, until the visitor returns false. */
  public void scan(KeyRange keys, Predicate<KeyValue> visitor) {
    tree.scan(keys, visitor);
  }

  /**
   * Reads within a budget. The revision in the request is ignored; the answer has that of this
   * view.
   *
   * @throws KvException if the budget does not suffice
   */
  public RangeResponse range(RangeRequest request, RequestBudget budget) {
    return Ranges.answer(tree, revision, request, budget);
  }
}
