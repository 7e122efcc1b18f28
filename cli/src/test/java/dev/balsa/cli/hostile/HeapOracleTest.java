package dev.balsa.cli.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapOracleTest {
  private static final long BUDGET_BYTES = 32 << 20;

  private final Map<String, Long> heap = new HashMap<>(Map.of("Idle", 100L << 20));
  private final HeapOracle oracle;

  HeapOracleTest() throws IOException {
    oracle = new HeapOracle(() -> new LiveHeap(Map.copyOf(heap)), BUDGET_BYTES, 0);
  }

  @Test
  void oneSampleAboveTheBoundIsAViolation() {
    heap.put("Queued", BUDGET_BYTES + HeapOracle.SLACK_BYTES);
    oracle.sample();
    assertThat(oracle.violations()).isEmpty();

    heap.merge("Queued", 1L, Long::sum);
    oracle.sample();
    heap.remove("Queued");
    oracle.sample();

    assertThat(oracle.hasReturned()).isTrue();
    assertThat(oracle.violations()).singleElement().asString().contains("grew by", "Queued");
  }

  @Test
  void memoryThatRemainsIsAViolation() {
    heap.put("Leaked", HeapOracle.SLACK_BYTES + 1);

    assertThat(oracle.hasReturned()).isFalse();
    assertThat(oracle.violations()).singleElement().asString().contains("Leaked");
  }

  @Test
  void callsThatRemainAreAViolation() {
    heap.put("dev.balsa.server.transport.GrpcCall", HeapOracle.TRANSPORT_SLACK_BYTES + 1);

    assertThat(oracle.hasReturned()).isFalse();
    assertThat(oracle.violations()).singleElement().asString().contains("GrpcCall");
  }
}
