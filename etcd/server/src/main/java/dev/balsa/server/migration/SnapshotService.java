package dev.balsa.server.migration;

import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.HashKVResponse;
import dev.balsa.etcd.rpc.HashRequest;
import dev.balsa.etcd.rpc.HashResponse;
import dev.balsa.etcd.rpc.SnapshotRequest;
import dev.balsa.etcd.rpc.SnapshotResponse;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The Maintenance methods that read this member's entire store. They do not require a leader. */
public final class SnapshotService {
  /**
   * The maximum number of concurrent snapshots. Each retains its view, including pairs compacted in
   * the meantime.
   */
  static final int SNAPSHOTS_MAX = 4;

  /** A snapshot is aborted if its client reads nothing for this long. */
  private static final Duration STALL_MAX = Duration.ofMinutes(1);

  /** The number of chunks to send before yielding to other calls on the event loop. */
  private static final int CHUNKS_PER_BATCH = 8;

  private final StoreAccess store;
  private final WorkerPool workers;
  private final Semaphore snapshots = new Semaphore(SNAPSHOTS_MAX);

  public SnapshotService(StoreAccess store, WorkerPool workers) {
    this.store = store;
    this.workers = workers;
  }

  /** Adds Hash, HashKV and Snapshot. */
  public void addTo(MethodTable methods) {
    methods.add(
        "Maintenance/Hash",
        HashRequest.getDefaultInstance(),
        (call, request) -> store.view(call, true, view -> hash(call, view)));
    methods.add(
        "Maintenance/HashKV",
        HashKVRequest.getDefaultInstance(),
        (call, request) ->
            store.view(call, true, view -> hashKv(call, view, request.getRevision())));
    methods.add(
        "Maintenance/Snapshot",
        SnapshotRequest.getDefaultInstance(),
        (call, request) -> store.view(call, true, view -> snapshot(call, view)));
  }

  /**
   * Responds with the state hash. etcd hashes its whole file instead, so the two cannot be
   * compared.
   */
  private void hash(Call call, StoreView view) {
    call.respond(
        HashResponse.newBuilder()
            .setHeader(store.header(view.revision()))
            .setHash(Long.hashCode(view.stateHash()))
            .build());
  }

  private void hashKv(Call call, StoreView view, long requested) {
    long revision = requested == 0 ? view.revision() : requested;
    if (revision > 0 && revision < view.compactRevision()) {
      throw new KvException(KvError.COMPACTED);
    }
    if (revision > view.revision()) {
      throw new KvException(KvError.FUTURE_REVISION);
    }
    HashKVResponse.Builder response =
        HashKVResponse.newBuilder()
            .setHeader(store.header(view.revision()))
            .setCompactRevision(view.compactRevision() == 0 ? -1 : view.compactRevision())
            .setHashRevision(revision);
    call.clearTimeout();
    workers.run(
        call, () -> call.respond(response.setHash(new KeyBucket(view).hash(revision)).build()));
  }

  private void snapshot(Call call, StoreView view) {
    if (!snapshots.tryAcquire()) {
      call.respond(
          ApiError.of(
              ApiError.RESOURCE_EXHAUSTED,
              "balsa: this member is already sending "
                  + SNAPSHOTS_MAX
                  + " snapshots; retry later"));
      return;
    }
    call.onEnd(snapshots::release);
    CompletableFuture<SnapshotExport> planned = new CompletableFuture<>();
    call.when(planned, export -> new Transfer(call, export).start());
    workers.run(call, () -> planned.complete(new SnapshotExport(view)));
  }

  /** Sends one snapshot as fast as its client reads it. Confined to the call's event loop. */
  private final class Transfer {
    private final Call call;
    private Iterator<SnapshotResponse> chunks;
    private boolean progressed;

    Transfer(Call call, SnapshotExport export) {
      this.call = call;
      this.chunks = export;
    }

    void start() {
      long millis = STALL_MAX.toMillis();
      var timer =
          call.executor()
              .scheduleWithFixedDelay(this::endIfStalled, millis, millis, TimeUnit.MILLISECONDS);
      call.onEnd(() -> timer.cancel(false));
      call.onReady(this::send);
      send();
    }

    private void send() {
      store.checkAccess(call);
      for (int sent = 0; sent < CHUNKS_PER_BATCH && call.isReady() && chunks.hasNext(); sent++) {
        call.send(chunks.next());
        progressed = true;
      }
      if (!chunks.hasNext()) {
        call.finish();
      } else if (call.isReady()) {
        call.executor().execute(() -> call.run(this::send));
      }
    }

    private void endIfStalled() {
      if (!progressed) {
        call.respond(
            ApiError.of(
                ApiError.UNAVAILABLE, "balsa: the client has stopped reading the snapshot"));
        chunks = Collections.emptyIterator();
      }
      progressed = false;
    }
  }
}
