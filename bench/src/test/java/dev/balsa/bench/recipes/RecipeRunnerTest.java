package dev.balsa.bench.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class RecipeRunnerTest {
  @Test
  void everyWorkloadCompletes(@TempDir Path directory) throws Exception {
    MemberSettings settings =
        MemberSettings.DEFAULT
            .withNode(
                MemberSettings.DEFAULT.node().withTimeouts(Await.LONG_MILLIS, Await.CAPPED_MILLIS))
            .withLeaseSeconds(600);
    try (var cluster = RecipeRunner.startCluster(directory, settings)) {
      RecipeRunner runner = new RecipeRunner(cluster.members());
      for (Workload workload : Workload.ALL) {
        // The second round fails if a workload does not reset its data.
        for (int round = 0; round < 2; round++) {
          assertThat(runner.measure(workload, 0.001).operations()).as(workload.name()).isPositive();
        }
      }
      for (Workload workload : Workload.ALL) {
        // Only lower bounds, because a leader change can cause retries.
        assertThat(workload.goal().meets(runner.count(workload, 2))).as(workload.name()).isTrue();
      }
    }
  }
}
