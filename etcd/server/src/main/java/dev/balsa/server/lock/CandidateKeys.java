package dev.balsa.server.lock;

import com.google.protobuf.ByteString;
import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.WorkerPool;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The keys of one lock or election. Each consists of the name, a slash and a lease ID in hex. The
 * key with the lowest create revision holds the lock or the leadership.
 */
final class CandidateKeys {
  /** Searches of more keys than this run on the worker pool. */
  private static final int INLINE_KEYS_MAX = 1024;

  private final Bytes prefix;
  private final Bytes prefixEnd;
  private final WorkerPool workers;

  CandidateKeys(ByteString name, WorkerPool workers) {
    this.prefix = Protos.bytes(name.concat(ByteString.copyFromUtf8("/")));
    this.prefixEnd = KeyRange.prefixEnd(prefix);
    this.workers = workers;
  }

  KeyRange range() {
    return KeyRange.of(prefix, prefixEnd);
  }

  /** Returns the key for a lease. A negative ID keeps its sign, as in Go. */
  Bytes keyOf(long lease) {
    return Protos.bytes(
        Protos.bytes(prefix).concat(ByteString.copyFromUtf8(Long.toString(lease, 16))));
  }

  /** Passes the oldest key, if any, to the callback. */
  void first(Call call, StoreView view, Consumer<Optional<KeyValue>> then) {
    search(call, view, SortOrder.ASCEND, 0, then);
  }

  /** Passes the newest key that is older than the given one, if any, to the callback. */
  void predecessor(Call call, StoreView view, KeyValue own, Consumer<Optional<KeyValue>> then) {
    search(call, view, SortOrder.DESCEND, own.createRevision() - 1, then);
  }

  private void search(
      Call call,
      StoreView view,
      SortOrder order,
      long createRevisionMax,
      Consumer<Optional<KeyValue>> then) {
    RangeRequest request =
        new RangeRequest(
            prefix,
            prefixEnd,
            1,
            0,
            order,
            SortTarget.CREATE,
            false,
            false,
            false,
            0,
            0,
            0,
            createRevisionMax);
    Supplier<Optional<KeyValue>> search = () -> view.range(request).kvs().stream().findFirst();
    if (view.count(prefix, prefixEnd) <= INLINE_KEYS_MAX) {
      then.accept(search.get());
    } else {
      call.when(CompletableFuture.supplyAsync(search, work -> workers.run(call, work)), then);
    }
  }
}
