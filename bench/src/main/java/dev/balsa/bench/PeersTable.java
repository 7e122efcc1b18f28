package dev.balsa.bench;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.DoubleStream;

/**
 * The medians of each library, and of the ratios between libraries. A ratio compares two figures of
 * the same round, because a machine is faster in one minute than in the next.
 */
public final class PeersTable {
  private static final Map<String, String> COLUMNS = columns();

  private final Map<String, List<Figures>> measured = new LinkedHashMap<>();

  private static Map<String, String> columns() {
    Map<String, String> columns = new LinkedHashMap<>();
    columns.put(Figures.RATE, "writes/s");
    columns.put(Figures.P50, "p50 µs");
    columns.put(Figures.P99, "p99 µs");
    columns.put(Figures.CPU, "CPU µs/op");
    columns.put(Figures.PEAK_MEMORY, "peak MiB");
    return columns;
  }

  /** The median of a library, or of the ratios "A : B" of two. */
  record Row(String name, Figures medians) {}

  void add(String library, List<Figures> figures) {
    measured.computeIfAbsent(library, _ -> new ArrayList<>()).addAll(figures);
  }

  /** A row for each library and number of outstanding writes. */
  List<Row> medians() {
    List<Row> rows = new ArrayList<>();
    measured.forEach((library, figures) -> rows.addAll(medians(library, figures)));
    return rows;
  }

  /** Rows of a library's figures divided by those of another one. */
  List<Row> ratios(String library, String to) {
    List<Figures> ratios = new ArrayList<>();
    for (Figures each : measured.getOrDefault(library, List.of())) {
      for (Figures other : measured.getOrDefault(to, List.of())) {
        if (other.get(Figures.ROUND) == each.get(Figures.ROUND)
            && other.get(Figures.OUTSTANDING) == each.get(Figures.OUTSTANDING)) {
          ratios.add(divide(each, other));
        }
      }
    }
    return medians(library + " : " + to, ratios);
  }

  private static Figures divide(Figures figures, Figures by) {
    Map<String, Double> ratios = new LinkedHashMap<>();
    ratios.put(Figures.OUTSTANDING, figures.get(Figures.OUTSTANDING));
    COLUMNS.keySet().forEach(name -> ratios.put(name, figures.get(name) / by.get(name)));
    return new Figures(ratios);
  }

  private static List<Row> medians(String name, List<Figures> figures) {
    TreeSet<Double> windows = new TreeSet<>();
    figures.forEach(each -> windows.add(each.get(Figures.OUTSTANDING)));
    List<Row> rows = new ArrayList<>();
    for (double window : windows) {
      List<Figures> same =
          figures.stream().filter(each -> each.get(Figures.OUTSTANDING) == window).toList();
      Map<String, Double> medians = new LinkedHashMap<>();
      medians.put(Figures.OUTSTANDING, window);
      COLUMNS
          .keySet()
          .forEach(column ->
              medians.put(column, median(same.stream().mapToDouble(each -> each.get(column)))));
      rows.add(new Row(name, new Figures(medians)));
    }
    return rows;
  }

  public static double median(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /** Prints rows as Markdown that can be read as it is; ratios have no units. */
  static void print(PrintWriter out, List<Row> rows, boolean ratios) {
    String format = ratios ? "%,.2f" : "%,.0f";
    out.printf("| %-28s | %11s |", "", "outstanding");
    COLUMNS
        .values()
        .forEach(column -> out.printf(" %9s |", ratios ? column.split(" ", 2)[0] : column));
    out.printf("%n|---|---|%s%n", "---|".repeat(COLUMNS.size()));
    for (Row row : rows) {
      out.printf(
          Locale.ROOT, "| %-28s | %,11.0f |", row.name(), row.medians().get(Figures.OUTSTANDING));
      for (String column : COLUMNS.keySet()) {
        double median = row.medians().get(column);
        String text = Double.isFinite(median) ? String.format(Locale.ROOT, format, median) : "";
        out.printf(" %9s |", text);
      }
      out.println();
    }
  }
}
