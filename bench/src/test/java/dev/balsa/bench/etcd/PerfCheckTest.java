package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PerfCheckTest {
  @Test
  void readsPassedChecks() throws IOException {
    PerfCheck check =
        PerfCheck.parse(
            """
            59 / 60 [--->_] 98.33%PASS: Throughput is 997 writes/s
            PASS: Slowest request took 0.087509s
            PASS: Stddev is 0.011084s
            PASS
            """);
    assertThat(check.passed()).isEqualTo(4);
    assertThat(check.slowestSeconds()).isEqualTo(0.087509);
    assertThat(check.deviationSeconds()).isEqualTo(0.011084);
  }

  @Test
  void readsFailedChecks() throws IOException {
    PerfCheck check =
        PerfCheck.parse(
            """
            FAIL: too many errors
            FAIL: Throughput too low: 12 writes/s
            Slowest request took too long: 1.500000s
            Stddev too high: 0.250000s
            FAIL
            """);
    assertThat(check.verdicts()).hasSize(4);
    assertThat(check.passed()).isZero();
    assertThat(check.slowestSeconds()).isEqualTo(1.5);
    assertThat(check.deviationSeconds()).isEqualTo(0.25);
  }

  @Test
  void rejectsIncompleteCheck() {
    assertThatIOException()
        .isThrownBy(() -> PerfCheck.parse("Error: context deadline exceeded\n"))
        .withMessageEndingWith("deadline exceeded");
  }
}
