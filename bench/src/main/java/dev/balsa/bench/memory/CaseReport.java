package dev.balsa.bench.memory;

import dev.balsa.bench.framework.ResultTable;
import dev.balsa.bench.framework.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The results of one case, their limits, and the verdict. */
final class CaseReport {
  private final String name;
  private final List<Row> rows = new ArrayList<>();
  private boolean passed = true;
  private String error = "";

  CaseReport(String name) {
    this.name = name;
  }

  /** Adds a value that has no limit, such as a workload size or a machine-dependent time. */
  void note(String figure, long value) {
    add(figure, value, "", true);
  }

  void atMost(String figure, long value, long max) {
    add(figure, value, String.format(Locale.ROOT, "at most %,d", max), value <= max);
  }

  void exactly(String figure, long value, long expected) {
    add(figure, value, String.format(Locale.ROOT, "exactly %,d", expected), value == expected);
  }

  private void add(String figure, long value, String bound, boolean withinBound) {
    passed &= withinBound;
    rows.add(
        new Row()
            .add("figure", "figure", figure)
            .add("value", "value", value)
            .add("bound", "bound", bound)
            .add("passed", "passed", withinBound));
  }

  void fail(String reason) {
    passed = false;
    error = reason;
  }

  boolean passed() {
    return passed;
  }

  String table() {
    return name
        + (passed ? ": passed" : ": FAILED " + error)
        + "\n\n"
        + ResultTable.markdown(rows)
        + "\n";
  }

  String json() {
    Row row =
        new Row()
            .addJson("case", name)
            .addJson("passed", passed)
            .addJson("error", error)
            .addJson("figures", rows.stream().map(Row::values).toList());
    return ResultTable.json(List.of(row));
  }
}
