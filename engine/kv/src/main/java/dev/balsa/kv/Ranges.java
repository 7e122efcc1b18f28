package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.responses.PairList;
import dev.balsa.kv.responses.RangeResponse;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Evaluates a {@link RangeRequest} against a tree. */
final class Ranges {
  private Ranges() {}

  /**
   * Evaluates the request, ignoring its revision.
   *
   * @param loader returns a pair with its value
   * @throws KvException if the budget is exceeded
   */
  static RangeResponse evaluate(
      KeyIndex tree,
      UnaryOperator<KeyValue> loader,
      long revision,
      RangeRequest request,
      RequestBudget budget) {
    budget.visit();
    if (request.rangeEnd().isEmpty()) {
      return one(tree.find(request.key()), loader, revision, request, budget);
    }
    long count = tree.count(request.keys());
    if (request.countOnly() || count == 0) {
      return new RangeResponse(revision, List.of(), false, count);
    }
    // No list can be longer, and doubling this value cannot overflow.
    long limit = Math.min(request.limit() > 0 ? request.limit() : count, Integer.MAX_VALUE);
    PairList.Builder pairs = new PairList.Builder();
    Consumer<KeyValue> add =
        pair -> {
          budget.addToList(pair, request.keysOnly());
          if (request.sortTarget() == SortTarget.VALUE) {
            pairs.addLoaded(pair);
          } else {
            pairs.add(pair);
          }
        };
    if (isBounded(request) || request.sortTarget() != SortTarget.KEY) {
      TopPairs best = best(tree, loader, request, limit, budget);
      best.sorted().forEach(add);
      PairList sorted = budget.build(pairs, request.keysOnly(), false, loader);
      return new RangeResponse(revision, sorted, best.offered() > limit, count);
    }
    int wanted = (int) Math.min(limit, count);
    boolean descending = request.sortOrder() == SortOrder.DESCEND;
    tree.scan(
        descending ? tree.lastOf(request.keys(), wanted) : request.keys(),
        pair -> {
          budget.visit();
          add.accept(pair);
          return pairs.size() < wanted;
        });
    PairList found = budget.build(pairs, request.keysOnly(), descending, loader);
    return new RangeResponse(revision, found, count > limit, count);
  }

  /** The fast path for single-key reads, which need no counting or sorting. */
  private static RangeResponse one(
      @Nullable KeyValue pair,
      UnaryOperator<KeyValue> loader,
      long revision,
      RangeRequest request,
      RequestBudget budget) {
    if (pair == null || request.countOnly() || !isWithin(pair, request)) {
      return new RangeResponse(revision, List.of(), false, pair == null ? 0 : 1);
    }
    budget.visit();
    budget.addToList(pair, request.keysOnly());
    if (budget.defersValues()) {
      PairList.Builder only = new PairList.Builder();
      only.add(pair);
      return new RangeResponse(
          revision, budget.build(only, request.keysOnly(), false, loader), false, 1);
    }
    return new RangeResponse(
        revision, List.of(request.keysOnly() ? pair.withoutValue() : loader.apply(pair)), false, 1);
  }

  /**
   * Returns the first pairs in the requested order. All matching pairs must be scanned unless they
   * are requested in ascending key order or no order is given. Without an order, etcd takes the
   * first limit + 1 keys and sorts only those.
   */
  private static TopPairs best(
      KeyIndex tree,
      UnaryOperator<KeyValue> loader,
      RangeRequest request,
      long limit,
      RequestBudget budget) {
    boolean bounded = isBounded(request);
    boolean byValue = request.sortTarget() == SortTarget.VALUE;
    boolean firstKeysSuffice =
        request.sortTarget() == SortTarget.KEY
            ? request.sortOrder() != SortOrder.DESCEND
            : request.sortOrder() == SortOrder.NONE && !bounded;
    TopPairs best = new TopPairs(order(request), byValue, limit, budget);
    tree.scan(
        request.keys(),
        pair -> {
          if (byValue) {
            budget.visitAndCompareValue(pair);
          } else {
            budget.visit();
          }
          if (!bounded || isWithin(pair, request)) {
            best.offer(byValue ? loader.apply(pair) : pair);
          }
          return !firstKeysSuffice || best.offered() <= limit;
        });
    return best;
  }

  private static boolean isBounded(RangeRequest request) {
    return request.minModRevision() != 0
        || request.maxModRevision() != 0
        || request.minCreateRevision() != 0
        || request.maxCreateRevision() != 0;
  }

  private static boolean isWithin(KeyValue pair, RangeRequest request) {
    return within(pair.modRevision(), request.minModRevision(), request.maxModRevision())
        && within(pair.createRevision(), request.minCreateRevision(), request.maxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  /** Ties remain in ascending key order, even in a descending sort. */
  private static Comparator<KeyValue> order(RangeRequest request) {
    Comparator<KeyValue> order =
        switch (request.sortTarget()) {
          case KEY -> Comparator.<KeyValue, Bytes>comparing(KeyValue::key);
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> KeyValue::compareValueTo;
        };
    return request.sortOrder() == SortOrder.DESCEND ? order.reversed() : order;
  }
}
