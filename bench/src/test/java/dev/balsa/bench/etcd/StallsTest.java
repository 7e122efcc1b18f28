package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StallsTest {
  private long millis;
  private final Stalls stalls = new Stalls(2, () -> millis * 1_000_000);

  private Stalls at(long time) {
    millis = time;
    return stalls;
  }

  @Test
  void lateResponseFromBeforeFaultDoesNotEndStall() {
    at(5000).start();
    at(5001).clientSucceeded(0, false);
    at(6201).probeSucceeded();
    at(6300).clientSucceeded(0, true);
    assertThat(stalls.isComplete()).isFalse();
    at(7000).clientSucceeded(1, true);
    assertThat(stalls.isComplete()).isTrue();
    assertThat(stalls.clusterMillis()).isEqualTo(1200);
    assertThat(stalls.clientMillis()).isEqualTo(2000);
  }

  @Test
  void putsBeforeTheStartAndAfterTheEndDoNotCount() {
    at(4000).clientSucceeded(0, false);
    at(5000).start();
    at(5010).clientSucceeded(0, true);
    at(5020).clientSucceeded(1, true);
    at(9000).clientSucceeded(1, true);
    assertThat(stalls.clusterMillis()).isEqualTo(10);
    assertThat(stalls.clientMillis()).isEqualTo(20);
  }
}
