package dev.balsa.bench.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {
  private record Sent(int argument, CompletableFuture<String> response) {}

  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
  private volatile boolean draining;

  private CompletableFuture<?> send(int argument) {
    if (draining) {
      return CompletableFuture.supplyAsync(
          () -> "ok", CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS));
    }
    Sent request = new Sent(argument, new CompletableFuture<>());
    sent.add(request);
    return request.response;
  }

  @Test
  void closedLoopSendsNextRequestOnCompletion() throws Exception {
    LoadGenerator load = LoadGenerator.closedLoop(3, this::send);
    assertThat(sent).extracting(Sent::argument).containsExactly(0, 1, 2);
    sent.remove().response.complete("ok");
    assertThat(sent).extracting(Sent::argument).containsExactly(1, 2, 0);
    assertThat(load.succeeded()).isOne();
    draining = true;
    sent.forEach(request -> request.response.complete("ok"));
    load.requireSuccess();
  }

  @Test
  void oneFailedRequestInvalidatesTheResults() {
    LoadGenerator load = LoadGenerator.closedLoop(1, this::send);
    draining = true;
    sent.remove().response.completeExceptionally(new IllegalStateException("no leader"));
    assertThatThrownBy(load::requireSuccess)
        .hasMessageContaining("invalid: 1 of")
        .hasMessageContaining("no leader");
  }

  @Test
  void openLoopDoesNotWaitForResponses() throws Exception {
    CompletableFuture<String> response = new CompletableFuture<>();
    AtomicLong requests = new AtomicLong();
    LoadGenerator load =
        LoadGenerator.openLoop(
            1000,
            _ -> {
              requests.incrementAndGet();
              return response;
            });
    Await.until("three requests are outstanding", () -> requests.get() >= 3);
    response.complete("ok");
    load.requireSuccess();
    assertThat(load.succeeded()).isEqualTo(requests.get());
  }

  @Test
  void sendAllStopsAtTheFirstFailure() {
    List<Integer> numbers = new ArrayList<>();
    IntFunction<CompletableFuture<?>> failing =
        number -> {
          numbers.add(number);
          return CompletableFuture.failedFuture(new IllegalStateException("full"));
        };
    assertThatThrownBy(() -> LoadGenerator.sendAll(100, 2, failing)).hasRootCauseMessage("full");
    assertThat(numbers).containsExactly(0, 1);
  }
}
