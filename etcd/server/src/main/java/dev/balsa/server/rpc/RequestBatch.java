package dev.balsa.server.rpc;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.node.NanoClock;
import dev.balsa.node.driver.RaftNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the requests that an event loop reads in one iteration, and submits them to the node
 * together. The submitting thread steps the core, so each separate request would cost a turn, and
 * often a sync and extra messages. Confined to its event loop.
 */
final class RequestBatch {
  /** How often readers that are no longer needed are removed from unfinished reads. */
  static final long SWEEP_NANOS = 100_000_000;

  private record Reader(BooleanSupplier isOpen, BiConsumer<StoreView, @Nullable Throwable> then) {}

  private final RaftNode node;
  private final Store store;
  private final Executor loop;
  private final List<Bytes> commands = new ArrayList<>();
  private final List<CompletableFuture<Bytes>> results = new ArrayList<>();
  private final NanoClock clock;
  private final Set<List<Reader>> reading = Collections.newSetFromMap(new IdentityHashMap<>());
  private List<Reader> readers = new ArrayList<>();
  private long sweptNanos;

  RequestBatch(RaftNode node, Store store, Executor loop, NanoClock clock) {
    this.node = node;
    this.store = store;
    this.loop = loop;
    this.clock = clock;
    this.sweptNanos = clock.nanos();
  }

  /** Adds a command to the batch. See {@link RaftNode#propose}. */
  CompletableFuture<Bytes> propose(Bytes command) {
    if (commands.isEmpty()) {
      loop.execute(this::proposeAll);
    }
    commands.add(command);
    results.add(new CompletableFuture<>());
    return results.getLast();
  }

  private void proposeAll() {
    List<Bytes> batch = List.copyOf(commands);
    List<CompletableFuture<Bytes>> waiting = List.copyOf(results);
    commands.clear();
    results.clear();
    List<CompletableFuture<Bytes>> proposals = node.proposeAll(batch);
    for (int i = 0; i < proposals.size(); i++) {
      CompletableFuture<Bytes> result = waiting.get(i);
      proposals
          .get(i)
          .handle((response, failure) ->
              failure == null ? result.complete(response) : result.completeExceptionally(failure));
    }
  }

  /**
   * Passes a linearizable view, or the failure, to a reader on the event loop. The shared read
   * starts after this call.
   *
   * @param isOpen returns false once the reader may be dropped
   */
  void read(BooleanSupplier isOpen, BiConsumer<StoreView, @Nullable Throwable> reader) {
    if (readers.isEmpty()) {
      loop.execute(this::readAll);
    }
    readers.add(new Reader(isOpen, reader));
  }

  private void readAll() {
    sweep();
    List<Reader> waiting = readers;
    readers = new ArrayList<>();
    reading.add(waiting);
    node.read(store::view)
        .whenCompleteAsync(
            (view, failure) -> {
              reading.remove(waiting);
              waiting.forEach(reader -> reader.then.accept(view, failure));
            },
            loop);
  }

  /**
   * A read takes seconds to fail without a leader. A canceled call is no longer charged for its
   * request, so its reader must not keep the request in memory for that long.
   */
  private void sweep() {
    long nowNanos = clock.nanos();
    if (nowNanos - sweptNanos >= SWEEP_NANOS) {
      sweptNanos = nowNanos;
      reading.forEach(waiting -> waiting.removeIf(reader -> !reader.isOpen.getAsBoolean()));
    }
  }
}
