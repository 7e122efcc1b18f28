package dev.balsa.internal.member;

import dev.balsa.internal.backend.Replica;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.internal.requests.ReaderQueue;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.kv.table.NotCachedException;
import dev.balsa.kv.table.TableReads;
import dev.balsa.node.Consistency;
import dev.balsa.node.driver.RaftNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Reads a member's own store. Keeps large reads off the applier thread, and leaves the disk to the
 * reader threads. Thread-safe.
 */
final class LocalReads implements Replica {
  /** The maximum number of keys or revisions that a read may visit on the applier thread. */
  private static final int INLINE_VISITS_MAX = 256;

  private final RaftNode node;
  private final Store store;
  private final KeyWatches watches;
  private final ApplicationThreads threads;
  private final ReaderQueue readers;

  /** The store contains every write that was acknowledged before this time. */
  private final AtomicLong freshNanos = new AtomicLong(Long.MIN_VALUE);

  LocalReads(RaftNode node, Store store, KeyWatches watches, ApplicationThreads threads) {
    this.node = node;
    this.store = store;
    this.watches = watches;
    this.threads = threads;
    this.readers = new ReaderQueue(store, threads.readers());
  }

  @Override
  public CompletableFuture<RangeResponse> read(RangeRequest range, long staleMillisMax) {
    long nowNanos = threads.nanos();
    boolean isFresh =
        staleMillisMax == ANY_AGE
            || freshNanos.get() >= nowNanos - TimeUnit.MILLISECONDS.toNanos(staleMillisMax);
    if (isFresh && !watches.isClosed()) {
      return readers.read(store.view(), view -> view.range(range));
    }
    // The node rejects the read if it has stopped.
    Consistency level =
        staleMillisMax == ANY_AGE ? Consistency.LOCAL : Consistency.bounded(staleMillisMax);
    return node.read(level, store::view)
        .thenCompose(read -> {
          if (staleMillisMax != ANY_AGE) {
            long asOfNanos = nowNanos - TimeUnit.MILLISECONDS.toNanos(read.staleMillis());
            freshNanos.accumulateAndGet(asOfNanos, Math::max);
          }
          return execute(read.value(), new TxnRequest(List.of(), List.of(range), List.of()));
        })
        .thenApply(response -> response.responses().getFirst().as(RangeResponse.class));
  }

  /** Executes a read-only transaction, on another thread if it is large or needs the disk. */
  CompletableFuture<TxnResponse> execute(StoreView view, TxnRequest ranges) {
    Function<StoreView, TxnResponse> read = from -> from.txn(ranges, RequestBudget.unlimited());
    long visits;
    try {
      visits = TableReads.cachedOnly(() -> visits(view, ranges));
    } catch (NotCachedException miss) {
      return readers.submit(read);
    }
    return CompletableFuture.completedFuture(view)
        .thenComposeAsync(
            from -> readers.read(from, read),
            visits <= INLINE_VISITS_MAX ? Runnable::run : threads.callbacks());
  }

  private static long visits(StoreView view, TxnRequest ranges) {
    long visits = 0;
    for (var branch : List.of(ranges.success(), ranges.failure())) {
      for (var operation : branch) {
        visits += operation instanceof RangeRequest range ? visits(view, range) : 0;
      }
    }
    return visits;
  }

  private static long visits(StoreView view, RangeRequest range) {
    long undone = range.revision() > 0 ? Math.max(0, view.revision() - range.revision()) : 0;
    if (range.rangeEnd().isEmpty() || range.countOnly()) {
      return undone + 1;
    }
    long keys = view.count(range.key(), range.rangeEnd());
    boolean stopsAtLimit =
        range.limit() > 0
            && range.sortTarget() == RangeRequest.SortTarget.KEY
            && range.minModRevision() == 0
            && range.maxModRevision() == 0
            && range.minCreateRevision() == 0
            && range.maxCreateRevision() == 0;
    return undone + (stopsAtLimit ? Math.min(keys, range.limit()) : keys);
  }
}
