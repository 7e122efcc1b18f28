package dev.balsa.bench.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CaseReportTest {
  private final CaseReport report = new CaseReport("case");

  @Test
  void valueAboveLimitFailsCase() {
    report.atMost("heap", 5, 5);
    assertThat(report.passed()).isTrue();
    report.atMost("peak", 6, 5);
    assertThat(report.table())
        .startsWith("case: FAILED")
        .endsWith("| peak   |     6 | at most 5 | no     |\n");
  }

  @Test
  void missingEventFailsCase() {
    report.exactly("events", 4, 5);
    assertThat(report.passed()).isFalse();
  }

  @Test
  void errorFailsCase() {
    report.fail("the member exited");
    assertThat(report.json()).contains("\"passed\":false,\"error\":\"the member exited\"");
  }
}
