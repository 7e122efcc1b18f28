package dev.balsa.internal.requests;

import dev.balsa.exception.RejectedException;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.table.NotCachedException;
import dev.balsa.kv.table.TableReads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Passes the reads of a member's store that need the disk to reader threads. Thread-safe. */
public final class ReaderQueue {
  /** The maximum number of reads that may wait for a reader. */
  static final int WAITING_MAX = 65_536;

  private final Store store;
  private final Executor readers;
  private final Semaphore waiting = new Semaphore(WAITING_MAX);

  public ReaderQueue(Store store, Executor readers) {
    this.store = store;
    this.readers = readers;
  }

  /** Runs a read on this thread, or like {@link #submit} if it needs the disk. */
  public <T> CompletableFuture<T> read(StoreView view, Function<StoreView, T> read) {
    try {
      return CompletableFuture.completedFuture(TableReads.cachedOnly(() -> read.apply(view)));
    } catch (NotCachedException miss) {
      return submit(read);
    }
  }

  /** Runs a read on a reader. It gets the latest view, which is as fresh as any earlier one. */
  public <T> CompletableFuture<T> submit(Function<StoreView, T> read) {
    if (!waiting.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new RejectedException(
              RejectedException.Reason.OVERLOADED,
              WAITING_MAX + " reads are waiting for the disk; start fewer at a time"));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          waiting.release();
          return store.read(read);
        },
        readers);
  }
}
