package dev.balsa.kv;

import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first pairs by an order among many that are offered, found with the memory of twice as many
 * as are wanted. Pairs that are equal by the order stay in the order in which they were offered.
 */
final class BestPairs {
  /** Fewer than these are not worth being sorted out. */
  private static final int SORTED_OUT_LEAST = 64;

  private final Comparator<KeyValue> order;
  private final long limit;
  private final RequestBudget budget;
  private final List<KeyValue> kept = new ArrayList<>();
  private long offered;

  /** The last of the best so far; a pair that does not come before it is not among them. */
  private @Nullable KeyValue last;

  BestPairs(Comparator<KeyValue> order, long limit, RequestBudget budget) {
    this.order = order;
    this.limit = limit;
    this.budget = budget;
  }

  void offer(KeyValue pair) {
    offered++;
    if (last != null && order.compare(pair, last) >= 0) {
      return;
    }
    kept.add(pair);
    if (kept.size() <= limit) {
      budget.expectAnswers(kept.size());
    } else if (kept.size() >= Math.max(2 * limit, SORTED_OUT_LEAST)) {
      sortOut();
    }
  }

  private void sortOut() {
    kept.sort(order);
    if (kept.size() > limit) {
      kept.subList((int) limit, kept.size()).clear();
      last = kept.getLast();
    }
  }

  long offered() {
    return offered;
  }

  int kept() {
    return kept.size();
  }

  /** The best ones, in order. */
  List<KeyValue> sorted() {
    sortOut();
    return kept;
  }
}
