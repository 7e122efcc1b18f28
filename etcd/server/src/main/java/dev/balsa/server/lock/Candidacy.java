package dev.balsa.server.lock;

import com.google.protobuf.Message;
import dev.balsa.core.Bytes;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.watch.WatchService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Lock} or {@code Campaign} call. It writes its key and waits until no older key
 * remains. It watches only its own key and its predecessor, so a release wakes only one waiter.
 */
final class Candidacy {
  /** etcd's TTL for a call without a lease. The lease that is created for it is never renewed. */
  private static final long TTL_SECONDS = 60;

  /** Builds the response for a call whose key has become the oldest at the given revision. */
  interface ResponseFactory {
    Message of(KeyValue own, long revision);
  }

  private final Call call;
  private final StoreAccess store;
  private final WatchService watches;
  private final CandidateKeys keys;
  private final ApiError keyLost;
  private final ResponseFactory response;
  private @Nullable CallWatch watch;

  /** True if the key must not be deleted when the call finishes. */
  private boolean settled;

  Candidacy(
      Call call,
      StoreAccess store,
      WatchService watches,
      CandidateKeys keys,
      ApiError keyLost,
      ResponseFactory response) {
    this.call = call;
    this.store = store;
    this.watches = watches;
    this.keys = keys;
    this.keyLost = keyLost;
    this.response = response;
  }

  void start(long lease, Bytes value) {
    if (lease == 0) {
      store.propose(
          call,
          new LeaseGrantRequest(0, TTL_SECONDS),
          LeaseGrantResponse.class,
          granted -> start(granted.id(), value));
      return;
    }
    call.cancelOnDisconnect();
    Bytes key = keys.keyOf(lease);
    // An existing key keeps its position. Rewriting it takes it over from an earlier call; see
    // withdraw.
    List<RequestOp> putAndRead =
        List.of(new PutRequest(key, value, lease, false, false, false), RangeRequest.of(key));
    CompletableFuture<Bytes> written =
        store.propose(
            call,
            new TxnRequest(List.of(), putAndRead, List.of()),
            TxnResponse.class,
            txn -> check(ownKey(txn)));
    // The client may disconnect while its key is being written.
    call.onEnd(() -> written.thenAcceptAsync(this::withdraw, call.executor()));
  }

  private static KeyValue ownKey(TxnResponse txn) {
    return txn.responses().getLast().as(RangeResponse.class).kvs().getFirst();
  }

  /**
   * Checks whether the key is the oldest. A local view suffices, because this member has applied
   * the call's write.
   */
  private void check(KeyValue own) {
    store.view(
        call,
        true,
        view -> {
          KeyValue now = view.get(own.key());
          if (now == null || now.createRevision() != own.createRevision()) {
            settled = true;
            call.reject(keyLost);
            return;
          }
          keys.predecessor(
              call,
              view,
              own,
              older ->
                  older.ifPresentOrElse(
                      key -> await(own, key, view.revision()), () -> win(own, view.revision())));
        });
  }

  private void win(KeyValue own, long revision) {
    settled = true;
    call.respond(response.of(own, revision));
  }

  private void await(KeyValue own, KeyValue older, long revision) {
    if (watch == null) {
      call.clearTimeout();
      watch = new CallWatch(call, watches, change -> change.after() == null, () -> check(own));
    }
    watch.start(
        revision + 1, KeyRange.of(older.key(), Bytes.EMPTY), KeyRange.of(own.key(), Bytes.EMPTY));
  }

  /**
   * Deletes the key of a call that finished without the lock, unless another call with the same
   * lease may hold it: either a later call that rewrote the key or, if this call never had to wait,
   * an earlier one. If the deletion fails, the key expires with its lease.
   */
  private void withdraw(Bytes written) {
    if (!settled && Commands.decodeResponse(written) instanceof TxnResponse txn) {
      KeyValue own = ownKey(txn);
      if (own.version() == 1 || watch != null) {
        store.propose(
            new TxnRequest(
                List.of(Compare.unchanged(own.key(), own.modRevision())),
                List.of(DeleteRangeRequest.of(own.key())),
                List.of()));
      }
    }
  }
}
