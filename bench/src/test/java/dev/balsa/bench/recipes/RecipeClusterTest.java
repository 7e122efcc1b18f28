package dev.balsa.bench.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecipeClusterTest {
  @Test
  void everyWorkloadRunsToItsEnd(@TempDir Path folder) throws Exception {
    try (RecipeCluster cluster = new RecipeCluster()) {
      cluster.start(folder);
      for (Workload workload : Workload.ALL) {
        assertThat(cluster.measure(workload, 0.001).operations()).as(workload.name()).isPositive();
      }
    }
  }
}
