package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AimTableTest {
  @Test
  void ratiosAreTakenWithinARoundAndJudgedInTheirDirection() {
    AimTable table = new AimTable();
    for (Aim aim : List.of(Aim.S4, Aim.S1)) {
      List.of(10, 20, 40).forEach(value -> table.add(AimTable.Server.ETCD, aim, value));
      List.of(50, 20, 160).forEach(value -> table.add(AimTable.Server.BALSA, aim, value));
    }
    assertThat(table.lines(false).get(2))
        .endsWith("| 20 | 50 | 4.00 (1.00 to 5.00) | 3.0 | reached |");
    assertThat(table.lines(true).get(1)).contains("S4", "missed");
  }
}
