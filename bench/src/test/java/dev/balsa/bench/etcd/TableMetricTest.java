package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableMetricTest {
  private final TableMetric metric = TableMetric.of("cost").atMost(30).ofInMemory(0.3).ofEtcd(0.5);

  @Test
  void eachTargetHasAVerdict() {
    assertThat(metric.row("store", 50, 200, 30).values())
        .containsEntry(
            "targets", "<= 30: reached; <= 0.3 x in memory: reached; <= 0.5 x etcd: missed");
  }

  @Test
  void targetWithoutItsResultsHasNoVerdict() {
    assertThat(metric.row("store", Double.NaN, Double.NaN, 31).values())
        .containsEntry("targets", "<= 30: missed")
        .doesNotContainKeys("etcd", "ofEtcd", "ofInMemory");
  }
}
