package dev.balsa.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.LeaseRenewResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.node.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RenewalQueueTest implements RenewalQueue.Listener {
  private final List<String> transcript = new ArrayList<>();
  private final RenewalQueue queue =
      new RenewalQueue(this::propose, Runnable::run, Runnable::run, 3);
  private CompletableFuture<Response> entry = new CompletableFuture<>();

  @Test
  void batchesRenewalsWhileEntryIsInFlight() {
    LongStream.rangeClosed(1, 5).forEach(id -> queue.add(id, this));
    entry.complete(new LeaseRenewResponse(1, List.of(10L)));
    entry.complete(new LeaseRenewResponse(1, List.of(20L, 0L, 40L)));
    assertThat(transcript)
        .containsExactly("[1]", "1: 10", "[2, 3, 4]", "2: 20", "3: 0", "4: 40", "[5]");
  }

  @Test
  void retriesUnknownOutcomeOnce() {
    queue.add(1, this);
    queue.add(2, this);
    entry.completeExceptionally(new RequestException.Unknown("the leader changed"));
    entry.completeExceptionally(new RequestException.Unknown("and again"));
    assertThat(transcript).containsExactly("[1]", "[1]", "failed", "[2]");
  }

  @Test
  void fillsUpWhileEntryIsStalled() {
    assertThat(queue.isFull()).isFalse();
    LongStream.range(0, 20_000).forEach(id -> queue.add(id, this));
    assertThat(queue.isFull()).isTrue();
  }

  @Override
  public void onRenewed(long id, long ttlSeconds, long revision) {
    transcript.add(id + ": " + ttlSeconds);
  }

  @Override
  public void onFailure(Throwable failure) {
    transcript.add("failed");
  }

  private CompletableFuture<Response> propose(Request request) {
    transcript.add(((LeaseRenewRequest) request).ids().toString());
    entry = new CompletableFuture<>();
    return entry;
  }
}
