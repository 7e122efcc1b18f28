package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OutboxTest {
  @Test
  void onlyFirstPushOfBatchWakesConsumer() {
    Outbox outbox = new Outbox();
    assertThat(outbox.push(message(1, 0))).isTrue();
    assertThat(outbox.push(message(1, 1))).isFalse();
    Outgoing first = outbox.drain();
    assertThat(Members.round(first.message())).isZero();
    assertThat(Members.round(first.next.message())).isEqualTo(1);
    assertThat(first.next.next).isNull();
    assertThat(outbox.drain()).isNull();
    assertThat(outbox.push(message(1, 2))).isTrue();
  }

  private static Outgoing message(long from, int round) {
    return new Outgoing(null, Members.heartbeat(from, 9, round), 1);
  }
}
