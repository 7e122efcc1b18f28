package dev.balsa.cli.output;

import dev.balsa.lab.screen.Columns;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A text table whose columns fit their contents and are separated by two spaces. */
public final class TextTable {
  private final List<List<String>> rows = new ArrayList<>();

  public TextTable(String... heading) {
    rows.add(List.of(heading));
  }

  public void add(Object... cells) {
    rows.add(Stream.of(cells).map(String::valueOf).toList());
  }

  public void print(PrintWriter out) {
    print(out, rows);
  }

  /**
   * Moves the columns that exceed a terminal into further tables, which repeat the first column.
   */
  public void printFolded(PrintWriter out) {
    int size = rows.getFirst().size();
    int from = 1;
    int width = width(0);
    for (int column = 1; column < size; column++) {
      width += 2 + width(column);
      if (width > WrappingOutputStream.COLUMNS && column > from) {
        print(out, columns(from, column));
        out.println();
        from = column;
        width = width(0) + 2 + width(column);
      }
    }
    print(out, columns(from, size));
  }

  /** Ignores the message with which a short row ends. */
  private int width(int column) {
    return rows.stream()
        .filter(row -> row.size() > column + 1 || row.size() == rows.getFirst().size())
        .mapToInt(row -> Columns.width(row.get(column)))
        .max()
        .orElseThrow();
  }

  private List<List<String>> columns(int from, int to) {
    return rows.stream()
        .filter(row -> row.size() > from)
        .map(
            row -> Stream.concat(row.stream().limit(1), row.stream().limit(to).skip(from)).toList())
        .toList();
  }

  private static void print(PrintWriter out, List<List<String>> rows) {
    Columns.align(rows).forEach(out::println);
  }
}
