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
 * Batches the keepalives of one event loop. One entry is in flight at a time, and the next one
 * contains the renewals that arrived in the meantime. Responses are in request order. Confined to
 * that event loop.
 */
final class RenewalQueue {
  /** The number of queued renewals at which streams are paused. */
  private static final int WAITING_MAX = 16_384;

  /** Receives exactly one callback per renewal. */
  interface Listener {
    /** Called when the renewal has been applied. A TTL of 0 means that the lease does not exist. */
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
   * Creates an empty queue.
   *
   * @param afterPause runs a task on the loop after the delay that follows a partial batch
   * @param idsMax the maximum number of lease IDs per entry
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
        .exceptionallyComposeAsync(failure -> retry(request, failure), loop)
        .thenApply(response -> response.as(LeaseRenewResponse.class))
        .whenCompleteAsync(
            (response, failure) -> {
              if (failure == null) {
                respond(batch, response);
              } else {
                batch.forEach(renewal -> renewal.listener.onFailure(failure));
              }
              (batch.size() == idsMax ? loop : afterPause).execute(this::proposeNext);
            },
            loop);
  }

  /**
   * Retries a renewal whose outcome is unknown. A duplicate is harmless, so streams can survive a
   * leader change.
   */
  private CompletableFuture<Response> retry(Request request, Throwable failure) {
    return failure.getCause() instanceof RequestException.Unknown
        ? proposer.apply(request)
        : CompletableFuture.failedFuture(failure);
  }

  private static void respond(List<Renewal> batch, LeaseRenewResponse response) {
    for (int i = 0; i < batch.size(); i++) {
      Renewal renewal = batch.get(i);
      renewal.listener.onRenewed(renewal.id, response.ttlSeconds().get(i), response.revision());
    }
  }
}
