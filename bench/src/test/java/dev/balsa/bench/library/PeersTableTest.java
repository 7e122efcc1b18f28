package dev.balsa.bench.library;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.bench.framework.ResultTable;
import dev.balsa.bench.framework.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeersTableTest {
  private final PeersTable table = new PeersTable();

  private void add(String library, int round, int outstanding, double writesPerSecond) {
    Row row =
        new Row()
            .add("outstanding", "", outstanding)
            .add("writesPerSecond", "", writesPerSecond, 0);
    table.add(library, round, ResultTable.json(List.of(row)));
  }

  @Test
  void ratioComparesResultsOfSameRound() {
    add("A", 1, 1, 100);
    add("A", 2, 1, 1000);
    add("A", 3, 1, 30);
    add("B", 1, 1, 25);
    add("B", 2, 1, 500);
    add("B", 3, 1, 30);
    // The ratios are 4, 2 and 1. The ratio of the medians, 100 and 30, would be 3.3.
    assertThat(ResultTable.json(table.ratios("A", "B")))
        .isEqualTo("{\"name\":\"A : B\",\"outstanding\":1,\"writesPerSecond\":2}");
  }

  @Test
  void ignoresRoundInWhichLibraryFailed() {
    add("A", 1, 1, 100);
    add("A", 2, 1, 900);
    add("B", 1, 1, 50);
    assertThat(ResultTable.json(table.ratios("A", "B"))).endsWith("\"writesPerSecond\":2}");
    assertThat(table.ratios("A", "C")).isEmpty();
  }

  @Test
  void eachNumberOfOutstandingWritesHasItsOwnRow() {
    add("A", 1, 64, 300);
    add("A", 1, 1, 100);
    add("A", 2, 1, 201);
    assertThat(ResultTable.json(table.medians("A")).lines())
        .containsExactly(
            "{\"name\":\"A\",\"outstanding\":1,\"writesPerSecond\":150.5}",
            "{\"name\":\"A\",\"outstanding\":64,\"writesPerSecond\":300}");
  }
}
