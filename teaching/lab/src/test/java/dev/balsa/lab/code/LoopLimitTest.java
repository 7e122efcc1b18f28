package dev.balsa.lab.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LoopLimitTest {
  @Test
  void processLimitsItsOwnCpuTime() throws InterruptedException {
    assertThat(LoopLimit.awaitStuck(Thread.currentThread(), Duration.ZERO).title())
        .isEqualTo(LoopLimit.TOO_LONG);
  }
}
