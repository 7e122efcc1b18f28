package dev.balsa.bench.framework;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Formats rows as JSON lines, or as a Markdown table that is also readable in a terminal. */
public final class ResultTable {
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final Pattern NUMBER = Pattern.compile("[-0-9,.]+");

  private ResultTable() {}

  /** Returns one JSON object per line. */
  public static String json(List<Row> rows) {
    return rows.stream()
        .map(row -> MAPPER.valueToTree(row.values()).toString())
        .collect(Collectors.joining("\n"));
  }

  /** Returns a table with a line for each row. */
  public static String markdown(List<Row> rows) {
    List<String> headings =
        rows.stream().flatMap(row -> row.cells().keySet().stream()).distinct().toList();
    List<List<String>> lines = new ArrayList<>(List.of(headings));
    for (Row row : rows) {
      lines.add(headings.stream().map(heading -> row.cells().getOrDefault(heading, "")).toList());
    }
    return align(lines);
  }

  /** Aligns columns of numbers to the right and all others to the left. */
  private static String align(List<List<String>> lines) {
    if (lines.isEmpty() || lines.getFirst().isEmpty()) {
      return "";
    }
    List<StringBuilder> text =
        Stream.generate(() -> new StringBuilder("|"))
            .limit(lines.size())
            .collect(Collectors.toList());
    StringBuilder rule = new StringBuilder("|");
    for (int i = 0; i < lines.getFirst().size(); i++) {
      int column = i;
      List<String> cells = lines.stream().map(line -> line.get(column)).toList();
      int width = Math.max(1, cells.stream().mapToInt(String::length).max().orElseThrow());
      boolean numeric = cells.stream().skip(1).anyMatch(cell -> NUMBER.matcher(cell).matches());
      rule.append("-".repeat(width + 1)).append(numeric ? ":|" : "-|");
      for (int line = 0; line < cells.size(); line++) {
        text.get(line)
            .append((" %" + (numeric ? "" : "-") + width + "s |").formatted(cells.get(line)));
      }
    }
    text.add(1, rule);
    return String.join("\n", text);
  }
}
