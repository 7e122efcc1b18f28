package dev.balsa.bench.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResultTableTest {
  private static final List<Row> ROWS =
      List.of(
          new Row()
              .add("name", "name", "a \"b\"")
              .add("count", "n", 1024)
              .add("cpu", "CPU", 12.3456, 1),
          new Row()
              .add("name", "name", "c")
              .add("count", "n", 1)
              .add("cpu", "CPU", Double.POSITIVE_INFINITY, 1));

  @Test
  void jsonHasThreeDecimalsAndOmitsMissingValues() {
    assertThat(ResultTable.json(ROWS).lines())
        .containsExactly(
            "{\"name\":\"a \\\"b\\\"\",\"count\":1024,\"cpu\":12.346}",
            "{\"name\":\"c\",\"count\":1}");
  }

  @Test
  void jsonWritesWholeNumbersWithoutAFractionOrExponent() {
    assertThat(ResultTable.json(List.of(new Row().add("rate", "", 2e7, 0))))
        .isEqualTo("{\"rate\":20000000}");
  }

  @Test
  void numbersAreRightAlignedAndMissingOnesStayEmpty() {
    assertThat(ResultTable.markdown(ROWS))
        .isEqualTo(
            """
            | name  |     n |  CPU |
            |-------|------:|-----:|
            | a "b" | 1,024 | 12.3 |
            | c     |     1 |      |\
            """);
  }
}
