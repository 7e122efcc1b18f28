package dev.balsa.bench.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.bench.recipes.Workload.Counts;
import org.junit.jupiter.api.Test;

class WorkloadTest {
  @Test
  void goalAllowsSharedRequestsButNoAdditionalOnes() {
    Counts goal = new Counts(2, 0);
    assertThat(new Counts(2.01, 0.01).meets(goal)).isTrue();
    assertThat(new Counts(2.1, 0).meets(goal)).isFalse();
    assertThat(new Counts(1, 1).meets(goal)).isFalse();
  }
}
