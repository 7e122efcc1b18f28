package dev.balsa.server.rpc;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.node.driver.RaftNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the requests that an event loop reads in one iteration, and submits them to the node
 * together. The submitting thread steps the core, so each separate request would cost a turn, and
 * often a sync and extra messages. Confined to its event loop.
 */
final class RequestBatch {
  private final RaftNode node;
  private final Store store;
  private final Executor loop;
  private final List<Bytes> commands = new ArrayList<>();
  private final List<CompletableFuture<Bytes>> results = new ArrayList<>();
  private final List<BiConsumer<StoreView, @Nullable Throwable>> readers = new ArrayList<>();

  RequestBatch(RaftNode node, Store store, Executor loop) {
    this.node = node;
    this.store = store;
    this.loop = loop;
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
   */
  void read(BiConsumer<StoreView, @Nullable Throwable> reader) {
    if (readers.isEmpty()) {
      loop.execute(this::readAll);
    }
    readers.add(reader);
  }

  private void readAll() {
    List<BiConsumer<StoreView, @Nullable Throwable>> waiting = List.copyOf(readers);
    readers.clear();
    node.read(store::view)
        .whenCompleteAsync(
            (view, failure) -> waiting.forEach(reader -> reader.accept(view, failure)), loop);
  }
}
