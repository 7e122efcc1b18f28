package dev.balsa.server.lock;

import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.Readers;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import dev.balsa.server.watch.WatchService;
import java.util.Optional;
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
  private final Readers readers;

  public LockContext(
      ServedMember member,
      StoreAccess store,
      WatchService watches,
      WorkerPool workers,
      Readers readers) {
    this.readers = readers;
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
    Function<StoreView, T> checked =
        view -> {
          call.checkAccess(view);
          return search.apply(view);
        };
    Function<StoreView, Optional<T>> ifSmall =
        view ->
            keys.count(view) <= INLINE_KEYS_MAX
                ? Optional.of(checked.apply(view))
                : Optional.empty();
    Runnable onWorker =
        () -> workers.run(call, () -> readers.read(call, state.view(), checked, then));
    store.view(
        call,
        serializable,
        view -> readers.read(call, view, ifSmall, found -> found.ifPresentOrElse(then, onWorker)));
  }

  @Override
  public void close() {
    writes.close();
  }
}
