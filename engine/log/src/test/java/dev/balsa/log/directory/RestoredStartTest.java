package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestoredStartTest {
  @Test
  void termFollowsClockAndRisesIfClockIsBehind() {
    assertThat(RestoredStart.termAfter(5000, 5001)).isEqualTo(5001);
    assertThat(RestoredStart.termAfter(5000, 4000)).isEqualTo(5000 + RestoredStart.TERM_BUMP);
  }
}
