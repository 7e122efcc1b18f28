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

  /** Long keys and values are trimmed when their size has doubled, but not below this size. */
  private static final int TRIM_BYTES_MIN = 1 << 20;

  private final Comparator<KeyValue> order;
  private final boolean keepsValues;
  private final long limit;
  private final RequestBudget budget;
  private final List<KeyValue> kept = new ArrayList<>();
  private long offered;
  private long keptBytes;
  private long trimBytes = TRIM_BYTES_MIN;

  /** The last of the current top pairs. Pairs that do not precede it are discarded. */
  private @Nullable KeyValue last;

  TopPairs(Comparator<KeyValue> order, boolean keepsValues, long limit, RequestBudget budget) {
    this.keepsValues = keepsValues;
    this.order = order;
    this.limit = limit;
    this.budget = budget;
  }

  void offer(KeyValue pair) {
    offered++;
    if (last != null && order.compare(pair, last) >= 0) {
      return;
    }
    // A kept pair is compared again in each sort.
    budget.visit(1 + bytes(pair) / RequestBudget.BYTES_PER_VISIT);
    kept.add(pair);
    keptBytes += bytes(pair);
    budget.expectPairs((int) Math.min(kept.size(), limit), keptBytes);
    if (kept.size() >= Math.max(2 * limit, TRIM_SIZE_MIN)
        || (kept.size() > limit && keptBytes > trimBytes)) {
      sortAndTrim();
    }
  }

  private long bytes(KeyValue pair) {
    return pair.key().length() + (keepsValues ? (long) pair.valueLength() : 0);
  }

  private void sortAndTrim() {
    kept.sort(order);
    if (kept.size() > limit) {
      kept.subList((int) limit, kept.size()).clear();
      last = kept.getLast();
      keptBytes = kept.stream().mapToLong(this::bytes).sum();
      trimBytes = Math.max(2 * keptBytes, TRIM_BYTES_MIN);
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
    budget.hold(keptBytes + (long) kept.size() * KeyValue.OVERHEAD_BYTES);
    return kept;
  }
}
