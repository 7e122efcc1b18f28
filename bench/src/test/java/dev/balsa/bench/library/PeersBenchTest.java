package dev.balsa.bench.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PeersBenchTest {
  @Test
  void warmUpRunsEachLevelInItsMiddle() {
    assertThat(PeersBench.warmUp(15, List.of(1, 64, 1024)))
        .containsExactly(4, 4, 4, 4, 4, 1024, 1024, 64, 64, 1, 1, 4, 4, 4, 4);
    assertThat(PeersBench.warmUp(0, List.of(1))).isEmpty();
  }

  @Test
  void compilerTimeIsUserAndSystemTimeOfThread() {
    String stat = "812 (C2 CompilerThre) S 1 800 800 0 -1 4194368 9000 0 3 0 125 25 7 9 20 0";
    assertThat(CompilerTime.cpuSeconds(stat)).isEqualTo(1.5);
  }
}
