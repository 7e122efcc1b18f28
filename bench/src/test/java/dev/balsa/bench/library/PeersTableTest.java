package dev.balsa.bench.library;

import static dev.balsa.bench.library.PeerLibrary.BALSA;
import static dev.balsa.bench.library.PeerLibrary.JGROUPS;
import static dev.balsa.bench.library.PeerLibrary.JRAFT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.bench.framework.ResultTable;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class PeersTableTest {
  private final PeersTable table = new PeersTable();

  private static Turn turn(long writes, double cpuSeconds, double compilerSeconds) {
    Histogram nanos = new Histogram(3);
    nanos.recordValueWithCount(1_000_000 / writes, writes * 9 / 10);
    nanos.recordValueWithCount(2_000_000 / writes, writes / 10);
    return new Turn(writes, 1, Turn.encode(nanos), cpuSeconds, compilerSeconds, 1);
  }

  @Test
  void figuresExcludeColdTurnsAndTimeOfCompilers() {
    table.add(BALSA, 1, turn(10, 2, 0.21));
    table.add(BALSA, 1, turn(1000, 2, 0.2));
    table.add(BALSA, 1, turn(1000, 2, 0));
    table.add(BALSA, 1, turn(4000, 2.2, 0));
    assertThat(ResultTable.json(table.results()))
        .contains(
            "\"writesPerSecond\":2000,\"p50Micros\":0.25,\"p99Micros\":2,",
            "\"cpuMicrosPerOperation\":1000,",
            "\"writesPerSecondMin\":1000,\"writesPerSecondMax\":4000,",
            "\"snapshots\":3,\"compilerPercent\":5,\"turnsCounted\":3,\"turns\":4}");
    assertThat(table.withoutWarmTurn()).isEmpty();
  }

  @Test
  void ratioUsesPeerThatIsBetterInEachMetricAndLevel() {
    table.add(BALSA, 64, turn(1000, 1, 0));
    table.add(JGROUPS, 64, turn(100, 1, 0));
    table.add(JRAFT, 64, turn(2000, 1, 0));
    table.add(BALSA, 1, turn(1000, 1, 0));
    table.add(JGROUPS, 1, turn(500, 2, 0));
    table.add(JRAFT, 1, turn(250, 0.2, 0));
    assertThat(ResultTable.json(table.ratios()).replace("\"", "").lines())
        .containsExactly(
            "{kind:ratio,outstanding:1,name:Balsa,writesPerSecond:2,p50Micros:0.5,p99Micros:0.5,"
                + "cpuMicrosPerOperation:1.25}",
            "{kind:ratio,outstanding:64,name:Balsa,writesPerSecond:0.5,p50Micros:2,p99Micros:2,"
                + "cpuMicrosPerOperation:2}");
    assertThat(table.chart("Warm").svg())
        .contains("1 outstanding: Balsa 2; JGroups-raft 1; SOFAJRaft 0.5.");
  }

  @Test
  void thereIsNoRatioIfOnePeerIsCold() {
    table.add(BALSA, 1, turn(1000, 1, 0));
    table.add(JGROUPS, 1, turn(500, 1, 0));
    table.add(JRAFT, 1, turn(100, 1, 0.5));
    assertThat(table.ratios().getFirst().values()).containsOnlyKeys("kind", "outstanding", "name");
    assertThat(ResultTable.json(table.results()))
        .endsWith("\"compilerPercent\":50,\"turnsCounted\":0,\"turns\":1}");
    assertThat(table.results().getLast().values()).doesNotContainKey("writesPerSecond");
    assertThat(table.withoutWarmTurn()).containsExactly("SOFAJRaft at 1 outstanding");
  }
}
