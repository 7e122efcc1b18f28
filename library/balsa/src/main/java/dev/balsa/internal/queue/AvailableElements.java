package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.RangeIterator;
import dev.balsa.internal.requests.Requests;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and deletes the elements of a queue that are neither delayed nor being delivered. Neither
 * an interrupt nor closing the instance loses the outcome of a deletion.
 */
record AvailableElements(Requests requests, QueueKeys keys) {
  /** Returns the first element, or null if there is none. */
  @Nullable KeyValue first() {
    RangeRequest head = RangeRequest.prefix(keys.ready()).withLimit(1).withoutValues();
    while (true) {
      RangeResponse found = page(head);
      if (found.kvs().isEmpty()) {
        return null;
      }
      RangeRequest first = RangeRequest.of(found.kvs().getFirst().key()).at(found.revision());
      try {
        return requests.range(first).awaitUninterruptibly().kvs().getFirst();
      } catch (RejectedException rejected) {
        Failures.throwUnless(rejected, KvError.COMPACTED);
      }
    }
  }

  TxnResponse read(RangeRequest elements, RangeRequest markers) {
    return requests.read(ReadMode.LINEARIZABLE, elements, markers).awaitUninterruptibly();
  }

  /** Reads the undelivered elements of a page, or of a later one if it has none. */
  RangeResponse page(RangeRequest firstPage) {
    RangeRequest page = firstPage;
    while (true) {
      TxnResponse read = read(page, RangeRequest.prefix(keys.taken()).withoutValues());
      RangeResponse elements = RecipeContext.range(read, 0);
      Set<Bytes> markers =
          RecipeContext.range(read, 1).kvs().stream()
              .map(KeyValue::key)
              .collect(Collectors.toSet());
      List<KeyValue> found =
          elements.kvs().stream()
              .filter(pair -> !markers.contains(keys.marker(pair.key())))
              .toList();
      RangeRequest rest = RangeIterator.rest(page, elements);
      if (!found.isEmpty() || rest == null) {
        return new RangeResponse(read.revision(), found, elements.more(), elements.count());
      }
      // Keys are small enough to skip all delivered elements in one atomic read.
      page = page.keysOnly() ? page.withLimit(page.limit() + markers.size()) : rest;
    }
  }

  /** Deletes an element unless it has been removed or is being delivered. */
  boolean delete(KeyValue element) {
    return delete(element, List.of());
  }

  /** Like {@link #delete}, and requires that no element precedes it. */
  boolean deleteHead(KeyValue element) {
    return delete(element, List.of(KeyHandle.noKeys(keys.ready(), element.key())));
  }

  private boolean delete(KeyValue element, List<Compare> otherConditions) {
    Bytes key = element.key();
    List<Compare> conditions = new ArrayList<>(otherConditions);
    conditions.add(
        Compare.of(key, Compare.Target.CREATE, Compare.Relation.EQUAL, element.createRevision()));
    conditions.add(Compare.absent(keys.marker(key)));
    var request = new TxnRequest(conditions, List.of(DeleteRangeRequest.of(key)), List.of());
    return requests.write(request, TxnResponse.class).awaitUninterruptibly().succeeded();
  }
}
