package dev.balsa.bench.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.MemberSettings;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class RecipeClusterTest {
  @Test
  void everyWorkloadRunsToItsEnd(@TempDir Path folder) throws Exception {
    String[] addresses =
        Ports.reserve(3).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    MemberSettings settings =
        MemberSettings.STANDARD
            .with(MemberSettings.STANDARD.node().withTimeouts(120_000, 120_000))
            .withLeaseSeconds(600);
    try (RecipeCluster cluster = new RecipeCluster()) {
      cluster.start(Balsa.cluster(addresses).settings(settings), folder);
      for (Workload workload : Workload.ALL) {
        assertThat(cluster.measure(workload, 0.001).operations()).as(workload.name()).isPositive();
      }
    }
  }
}
