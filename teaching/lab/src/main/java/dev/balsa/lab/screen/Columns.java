package dev.balsa.lab.screen;

import java.util.ArrayList;
import java.util.List;

/** Aligns the cells of a table for a terminal. */
public final class Columns {
  private Columns() {}

  /**
   * Returns a line for each row, with two spaces between the columns. The last cell of a row may be
   * a long message, so it does not affect the width of its column.
   *
   * @param rows none is longer than the first
   */
  public static List<String> align(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < row.size() - 1; i++) {
        widths[i] = Math.max(widths[i], width(row.get(i)));
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size() - 1; i++) {
        line.append(row.get(i)).repeat(' ', widths[i] - width(row.get(i)) + 2);
      }
      lines.add(line.append(row.getLast()).toString().stripTrailing());
    }
    return lines;
  }

  /** Returns the terminal columns that a text takes: none for an accent, two for CJK scripts. */
  public static int width(String text) {
    return text.replaceAll("\\p{Mn}", "")
        .replaceAll("[\\p{IsHan}\\p{IsHangul}\\p{IsHiragana}\\p{IsKatakana}]", "..")
        .length();
  }
}
