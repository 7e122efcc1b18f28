package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.bench.framework.ResultTable;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  @Test
  void computesRatiosPerRoundAndComparesInMetricDirection() {
    Comparison comparison = new Comparison();
    for (Metric metric : List.of(Metric.S4, Metric.S1)) {
      for (int round = 0; round < 3; round++) {
        comparison.add(Comparison.Server.ETCD, round, metric, List.of(10, 20, 40).get(round));
        comparison.add(Comparison.Server.BALSA, round, metric, List.of(50, 20, 160).get(round));
      }
    }
    List<String> lines = ResultTable.json(comparison.rows()).lines().toList();
    assertThat(lines.get(0))
        .endsWith(
            "\"etcd\":20,\"balsa\":50,\"ratio\":4,\"min\":1,\"max\":5,\"target\":3,\"verdict\":\"reached\"}");
    assertThat(lines.get(1)).contains("S4", "missed");
  }
}
