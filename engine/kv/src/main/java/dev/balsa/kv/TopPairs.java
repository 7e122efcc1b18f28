package dev.balsa.kv;

import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the top k pairs in a given order, using memory for about 2k pairs. The selection is
 * stable.
 */
final class TopPairs {
  /** The minimum number of pairs that is worth sorting and trimming. */
  private static final int TRIM_SIZE_MIN = 64;

  private final Comparator<KeyValue> order;
  private final long limit;
  private final RequestBudget budget;
  private final List<KeyValue> kept = new ArrayList<>();
  private long offered;
  private long keyBytes;

  /** The last of the current top pairs. Pairs that do not precede it are discarded. */
  private @Nullable KeyValue last;

  TopPairs(Comparator<KeyValue> order, long limit, RequestBudget budget) {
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
      keyBytes += pair.key().length();
      budget.expectPairs(kept.size(), keyBytes);
    } else if (kept.size() >= Math.max(2 * limit, TRIM_SIZE_MIN)) {
      sortAndTrim();
    }
  }

  private void sortAndTrim() {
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

  List<KeyValue> sorted() {
    sortAndTrim();
    return kept;
  }
}
