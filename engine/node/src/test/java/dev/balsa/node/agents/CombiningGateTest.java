package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CombiningGateTest {
  @Test
  void joinSucceedsOnlyWhileGateIsHeld() {
    CombiningGate arrivals = new CombiningGate(false);
    assertThat(arrivals.join()).isFalse();
    assertThat(arrivals.enter()).isTrue();
    int seen = arrivals.seen();
    assertThat(arrivals.join()).isTrue();
    assertThat(arrivals.leave(seen)).as("another round is needed").isFalse();
    assertThat(arrivals.leave(arrivals.seen())).isTrue();
  }
}
