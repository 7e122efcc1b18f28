package dev.balsa.server.lock;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.lock.LockRequest;
import dev.balsa.etcd.lock.LockResponse;
import dev.balsa.etcd.lock.UnlockRequest;
import dev.balsa.etcd.lock.UnlockResponse;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import dev.balsa.server.watch.WatchService;

/** etcd's v3lock service. Thread-safe. */
public final class LockService {
  private static final ApiError EXPIRED =
      ApiError.of(ApiError.UNKNOWN, "mutex: session is expired");

  private final StoreAccess store;
  private final WatchService watches;
  private final WorkerPool workers;

  public LockService(StoreAccess store, WatchService watches, WorkerPool workers) {
    this.store = store;
    this.watches = watches;
    this.workers = workers;
  }

  public void addTo(MethodTable methods) {
    methods.add("Lock/Lock", LockRequest.getDefaultInstance(), this::lock);
    methods.add("Lock/Unlock", UnlockRequest.getDefaultInstance(), this::unlock);
  }

  private void lock(Call call, LockRequest request) {
    new Candidacy(
            call,
            store,
            watches,
            new CandidateKeys(request.getName(), workers),
            EXPIRED,
            this::locked)
        .start(request.getLease(), Bytes.EMPTY);
  }

  private LockResponse locked(KeyValue own, long revision) {
    return LockResponse.newBuilder()
        .setHeader(store.header(revision))
        .setKey(Protos.bytes(own.key()))
        .build();
  }

  private void unlock(Call call, UnlockRequest request) {
    store.propose(
        call,
        DeleteRangeRequest.of(Protos.bytes(request.getKey())),
        DeleteRangeResponse.class,
        done ->
            call.respond(
                UnlockResponse.newBuilder().setHeader(store.header(done.revision())).build()));
  }
}
