package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;

/** Evaluates range requests on pairs in memory. Only key order, limits and counts apply. */
final class SortedPairs {
  private SortedPairs() {}

  static <V> NavigableMap<Bytes, V> within(NavigableMap<Bytes, V> pairs, KeyRange keys) {
    Bytes to = keys.to();
    if (keys.isEmpty()) {
      return Collections.emptyNavigableMap();
    }
    return to == null
        ? pairs.tailMap(keys.from(), true)
        : pairs.subMap(keys.from(), true, to, false);
  }

  static RangeResponse range(
      NavigableMap<Bytes, KeyValue> pairs, RangeRequest request, long revision) {
    if (request.rangeEnd().isEmpty() && !request.countOnly()) {
      KeyValue pair = pairs.get(request.key());
      List<KeyValue> only = pair == null ? List.of() : List.of(pair);
      return new RangeResponse(revision, only, false, only.size());
    }
    NavigableMap<Bytes, KeyValue> found = within(pairs, request.keys());
    int count = found.size();
    if (request.countOnly()) {
      return new RangeResponse(revision, List.of(), false, count);
    }
    long limit = request.limit() > 0 ? request.limit() : count;
    var ordered = isDescending(request) ? found.descendingMap() : found;
    return new RangeResponse(
        revision, ordered.values().stream().limit(limit).toList(), count > limit, count);
  }

  static boolean isDescending(RangeRequest request) {
    return request.sortOrder() == RangeRequest.SortOrder.DESCEND;
  }
}
