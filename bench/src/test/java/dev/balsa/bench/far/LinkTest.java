package dev.balsa.bench.far;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkTest {
  private static final long MILLI = 1_000_000;

  /** Carries 12,500 bytes in a millisecond. */
  private static final Conditions LIMITED = Conditions.network(40, 100_000_000);

  private final Link link = new Link(0);

  @Test
  void bytesWithoutARateTakeHalfTheRoundTripAndNeverBlockTheSender() {
    Conditions unlimited = Conditions.network(40, Conditions.UNLIMITED);
    assertThat(link.send(1 << 30, unlimited, MILLI)).isEqualTo(21 * MILLI);
    assertThat(link.send(1 << 30, unlimited, MILLI)).isEqualTo(21 * MILLI);
    assertThat(link.writableNanos()).isLessThan(MILLI);
  }

  @Test
  void bytesWaitBehindEarlierOnes() {
    assertThat(link.send(125_000, LIMITED, 0)).isEqualTo(30 * MILLI);
    assertThat(link.send(12_500, LIMITED, 3 * MILLI)).isEqualTo(31 * MILLI);
  }

  @Test
  void idleTimeDoesNotAllowABurst() {
    assertThat(link.send(12_500, LIMITED, 1000 * MILLI)).isEqualTo(1021 * MILLI);
  }

  @Test
  void senderThatWakesUpLateStillFillsTheLink() {
    long now = 0;
    long arrival = 0;
    for (int i = 0; i < 1000; i++) {
      arrival = link.send(Link.readBytes(LIMITED), LIMITED, now);
      if (link.writableNanos() > now) {
        now = link.writableNanos() + 15 * MILLI;
      }
    }
    assertThat(arrival).isEqualTo(1020 * MILLI);
    assertThat(now).isGreaterThanOrEqualTo(1000 * MILLI - Link.QUEUE_NANOS);
  }
}
