package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class CheckPerfTest {
  @Test
  void readsTheFiguresOfAPassedCheck() throws IOException {
    String output =
        """
        60 / 60 [---] 100.00% 1 p/s\r
        PASS: Throughput is 150 writes/s
        PASS: Slowest request took 0.250000s
        PASS: Stddev is 0.062500s
        PASS
        """;

    assertThat(CheckPerf.parse(output)).isEqualTo(new CheckPerf(150, 250, 62.5));
  }

  @Test
  void readsTheFiguresOfAFailedCheck() throws IOException {
    String output =
        """
        FAIL: Throughput too low: 84 writes/s
        Slowest request took too long: 1.500000s
        Stddev too high: 0.250000s
        FAIL
        """;

    assertThat(CheckPerf.parse(output)).isEqualTo(new CheckPerf(84, 1500, 250));
    assertThatThrownBy(() -> CheckPerf.parse("FAIL: too many errors\n" + output))
        .hasMessageContaining("too many errors");
  }
}
