package dev.balsa.bench.memory;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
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

  String json() throws InvalidProtocolBufferException {
    Struct.Builder figures = Struct.newBuilder();
    for (Row row : rows) {
      Value value = Values.of((double) row.value);
      figures.putFields(
          row.figure,
          Values.of(
              Structs.of(
                  "value", value, "bound", Values.of(row.bound), "passed", Values.of(row.passed))));
    }
    return JsonFormat.printer()
        .omittingInsignificantWhitespace()
        .print(
            Struct.newBuilder()
                .putFields("case", Values.of(name))
                .putFields("passed", Values.of(passed()))
                .putFields("error", Values.of(error))
                .putFields("figures", Values.of(figures.build())));
  }
}
