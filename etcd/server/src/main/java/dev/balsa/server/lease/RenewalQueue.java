package dev.balsa.server.lease;

import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.LeaseRenewResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.node.RequestException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Gathers the keepalives of one event loop. One entry is under way at a time, and the next one
 * takes all that came meanwhile. Answers come in the order of the requests. Only that loop may use
 * it.
 */
final class RenewalQueue {
  /** The renewals that may wait before streams are paused. */
  private static final int WAITING_MAX = 16_384;

  /** Gets one call for each renewal. */
  interface Listener {
    /** The entry is applied. A time to live of 0 means that there is no such lease. */
    void onRenewed(long id, long ttlSeconds, long revision);

    void onFailure(Throwable failure);
  }

  private record Renewal(long id, Listener listener) {}

  private final Function<Request, CompletableFuture<Response>> proposer;
  private final Executor loop;
  private final Executor afterPause;
  private final int idsMax;
  private final Queue<Renewal> waiting = new ArrayDeque<>();
  private boolean busy;

  /**
   * An empty queue.
   *
   * @param afterPause runs a task on the loop when the next entry may follow one that was not full
   * @param idsMax the ids in one entry
   */
  RenewalQueue(
      Function<Request, CompletableFuture<Response>> proposer,
      Executor loop,
      Executor afterPause,
      int idsMax) {
    this.afterPause = afterPause;
    this.proposer = proposer;
    this.loop = loop;
    this.idsMax = idsMax;
  }

  void add(long id, Listener listener) {
    waiting.add(new Renewal(id, listener));
    if (!busy) {
      busy = true;
      loop.execute(this::proposeNext);
    }
  }

  boolean isFull() {
    return waiting.size() >= WAITING_MAX;
  }

  private void proposeNext() {
    busy = !waiting.isEmpty();
    if (!busy) {
      return;
    }
    List<Renewal> batch = new ArrayList<>();
    while (!waiting.isEmpty() && batch.size() < idsMax) {
      batch.add(waiting.remove());
    }
    Request request = new LeaseRenewRequest(batch.stream().map(Renewal::id).toList());
    CompletableFuture.completedFuture(request)
        .thenCompose(proposer)
        .exceptionallyComposeAsync(failure -> repeat(request, failure), loop)
        .thenApply(response -> response.as(LeaseRenewResponse.class))
        .whenCompleteAsync(
            (response, failure) -> {
              if (failure == null) {
                answer(batch, response);
              } else {
                batch.forEach(renewal -> renewal.listener.onFailure(failure));
              }
              (batch.size() == idsMax ? loop : afterPause).execute(this::proposeNext);
            },
            loop);
  }

  /** A second renewal does no harm, so a change of the leader need not end the streams. */
  private CompletableFuture<Response> repeat(Request request, Throwable failure) {
    return failure.getCause() instanceof RequestException.Unknown
        ? proposer.apply(request)
        : CompletableFuture.failedFuture(failure);
  }

  private static void answer(List<Renewal> batch, LeaseRenewResponse response) {
    for (int i = 0; i < batch.size(); i++) {
      Renewal renewal = batch.get(i);
      renewal.listener.onRenewed(renewal.id, response.ttlSeconds().get(i), response.revision());
    }
  }
}
