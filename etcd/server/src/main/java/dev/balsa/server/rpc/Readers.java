package dev.balsa.server.rpc;

import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.table.NotCachedException;
import dev.balsa.kv.table.TableReads;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The only threads on which the server reads tables from disk (decision 0099). Thread-safe. */
public final class Readers {
  final WorkerPool pool;
  private final Store store;

  public Readers(Store store, WorkerPool pool) {
    this.store = store;
    this.pool = pool;
  }

  /** Returns the threads, for a caller that limits its own tasks. */
  public Executor executor() {
    return pool.executor;
  }

  /**
   * Passes the result of a small read to {@code then} on the call's event loop. If the read needs
   * the disk, it starts again on a reader, with the latest view.
   */
  public <T> void read(Call call, StoreView view, Function<StoreView, T> read, Consumer<T> then) {
    T result;
    try {
      result = TableReads.cachedOnly(() -> read.apply(view));
    } catch (NotCachedException miss) {
      run(call, () -> deliver(call, store.read(read), then));
      return;
    }
    deliver(call, result, then);
  }

  private static <T> void deliver(Call call, T result, Consumer<T> then) {
    call.onLoop(() -> call.resume(result, null, then));
  }

  /** Runs a step as specified by {@link WorkerPool#run}. May be called from any thread. */
  void run(Call call, Runnable step) {
    call.onLoop(() -> pool.run(call, step));
  }
}
