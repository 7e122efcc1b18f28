package dev.balsa.kv.watch;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** A store and its hub. */
final class WatchedStore {
  /** Batches of three changes. */
  static final WatchLimits LIMITS = new WatchLimits(4096, 3, 1000, 0, 1 << 20);

  final Store store = new Store();
  final ViewQueue views = new ViewQueue();
  final WatchHub hub;
  long nowMillis;

  WatchedStore(WatchLimits limits) {
    hub = new WatchHub(store.view(), limits);
  }

  void apply(Request request) {
    Bytes command = Commands.encode(request, StoreLimits.DEFAULT);
    store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
    views.add(store.view());
  }

  /** Puts the keys in one revision. */
  void put(String... keys) {
    List<RequestOp> puts =
        Stream.of(keys).<RequestOp>map(key -> PutRequest.of(Bytes.utf8(key), Bytes.EMPTY)).toList();
    apply(new TxnRequest(List.of(), puts, List.of()));
  }

  /** Drops the queued views and gives the hub one that was restored from a snapshot. */
  void installSnapshot() throws IOException {
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    store.view().writeTo(snapshot);
    store.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    views.drain();
    views.add(store.view());
  }

  void advance() {
    views.drain().forEach(view -> hub.advance(view, nowMillis));
    hub.advance(store.view(), nowMillis);
  }

  void settle() {
    advance();
    for (int turns = 0; hub.hasWork(); turns++) {
      if (turns > 100_000) {
        throw new AssertionError("the hub does not become idle");
      }
      hub.turn();
    }
  }
}
