package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The copies that serve a client's near and local reads, one per data structure. Thread-safe. */
final class RangeCopies {
  /** The maximum number of copies. Another one replaces the least recently read. */
  static final int COPIES_MAX = 64;

  /** The maximum size of a copy. Reads of a larger structure go to the cluster. */
  static final long COPY_BYTES_MAX = 32 << 20;

  private final Requests requests;
  private final Map<RangeRequest, RangeCopy> copies = new ConcurrentHashMap<>();
  private volatile int restores;

  RangeCopies(Requests requests) {
    this.requests = requests;
  }

  /** Returns the copy of a structure, which loads itself on its first read. */
  RangeCopy of(RangeRequest structure) {
    int now = requests.backend().restores();
    if (restores != now) {
      // A copy without a watch, such as one that was too large, has not been told.
      copies.values().forEach(RangeCopy::close);
      restores = now;
    }
    RangeCopy known = copies.get(structure);
    if (known != null) {
      return known;
    }
    for (int excess = copies.size() - COPIES_MAX; excess >= 0; excess--) {
      copies.values().stream()
          .min(Comparator.comparingLong(RangeCopy::usedNanos))
          .ifPresent(RangeCopy::close);
    }
    return copies.computeIfAbsent(structure, keys -> new RangeCopy(requests, this, keys));
  }

  void close(RangeRequest structure) {
    RangeCopy copy = copies.get(structure);
    if (copy != null) {
      copy.close();
    }
  }

  void forget(RangeRequest structure, RangeCopy copy) {
    copies.remove(structure, copy);
  }

  /** Makes later reads see an acknowledged write of this instance. */
  Response acknowledged(Request request, Response response) {
    if (!copies.isEmpty()) {
      require(
          request,
          switch (response) {
            case PutResponse put -> put.revision();
            case DeleteRangeResponse delete -> delete.revision();
            case TxnResponse txn -> txn.revision();
            case AddResponse add -> add.revision();
            case PutSequentialResponse put -> put.revision();
            default -> 0;
          });
    }
    return response;
  }

  private void require(Request request, long revision) {
    switch (request) {
      case PutRequest put -> require(KeyRange.of(put.key(), Bytes.EMPTY), revision);
      case AddRequest add -> require(KeyRange.of(add.key(), Bytes.EMPTY), revision);
      case DeleteRangeRequest delete -> require(delete.keys(), revision);
      case PutSequentialRequest put ->
          require(PutSequentialRequest.numbered(put.prefix()), revision);
      case TxnRequest txn -> {
        txn.success().forEach(operation -> require(operation, revision));
        txn.failure().forEach(operation -> require(operation, revision));
      }
      default -> {}
    }
  }

  /** Makes later reads of the copies that overlap a range reflect at least a revision. */
  void require(KeyRange keys, long revision) {
    copies.forEach((structure, copy) -> {
      if (structure.keys().contains(keys.from()) || keys.contains(structure.key())) {
        copy.require(revision);
      }
    });
  }
}
