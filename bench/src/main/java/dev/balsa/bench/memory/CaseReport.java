package dev.balsa.bench.memory;

import dev.balsa.core.json.JsonWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The figures of one case, each with its bound, and the verdict. */
final class CaseReport {
  private record Row(String figure, long value, String bound, boolean passed) {}

  private final String name;
  private final List<Row> rows = new ArrayList<>();
  private String error = "";

  CaseReport(String name) {
    this.name = name;
  }

  /** A figure without a bound: a size of the case, or a time that depends on the machine. */
  void note(String figure, long value) {
    rows.add(new Row(figure, value, "", true));
  }

  void atMost(String figure, long value, long most) {
    rows.add(
        new Row(figure, value, String.format(Locale.ROOT, "at most %,d", most), value <= most));
  }

  void exactly(String figure, long value, long expected) {
    rows.add(
        new Row(
            figure, value, String.format(Locale.ROOT, "exactly %,d", expected), value == expected));
  }

  void fail(String reason) {
    error = reason;
  }

  boolean passed() {
    return error.isEmpty() && rows.stream().allMatch(Row::passed);
  }

  String table() {
    StringBuilder table =
        new StringBuilder(name + (passed() ? ": passed\n" : ": FAILED " + error + "\n"));
    for (Row row : rows) {
      String line =
          String.format(
              Locale.ROOT,
              "  %-48s %,10d  %s%s",
              row.figure,
              row.value,
              row.bound,
              row.passed ? "" : "  FAILED");
      table.append(line.stripTrailing()).append('\n');
    }
    return table.toString();
  }

  String json() {
    List<String> figures = rows.stream().map(CaseReport::json).toList();
    return new JsonWriter()
        .text("case", name)
        .truth("passed", passed())
        .text("error", error)
        .array("figures", figures)
        .end();
  }

  private static String json(Row row) {
    return new JsonWriter()
        .text("figure", row.figure)
        .number("value", row.value)
        .text("bound", row.bound)
        .truth("passed", row.passed)
        .end();
  }
}
