package dev.balsa.server.lock;

import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import dev.balsa.server.watch.WatchService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The state that the lock and election services share. Thread-safe. */
public final class LockContext implements AutoCloseable {
  /** Searches of more keys than this run on the worker pool. */
  private static final int INLINE_KEYS_MAX = 128;

  final StoreAccess store;
  final WatchService watches;
  final CandidateWrites writes;
  private final Store state;
  private final WorkerPool workers;

  public LockContext(
      ServedMember member, StoreAccess store, WatchService watches, WorkerPool workers) {
    this.store = store;
    this.watches = watches;
    this.workers = workers;
    state = member.store();
    writes = new CandidateWrites(state, store::propose);
  }

  /**
   * Passes the result of a search to {@code then}, as if by {@link Call#when}. A search that waits
   * for a worker retains no view; it takes the latest one when it runs.
   *
   * @param serializable see {@link StoreAccess#view}
   */
  <T> void search(
      Call call,
      boolean serializable,
      CandidateKeys keys,
      Function<StoreView, T> search,
      Consumer<T> then) {
    store.view(
        call,
        serializable,
        view -> {
          if (keys.count(view) <= INLINE_KEYS_MAX) {
            then.accept(search.apply(view));
          } else {
            call.when(
                CompletableFuture.supplyAsync(
                    () -> searchLatest(call, search), work -> workers.run(call, work)),
                then);
          }
        });
  }

  private <T> T searchLatest(Call call, Function<StoreView, T> search) {
    StoreView view = state.view();
    call.checkAccess(view);
    return search.apply(view);
  }

  @Override
  public void close() {
    writes.close();
  }
}
