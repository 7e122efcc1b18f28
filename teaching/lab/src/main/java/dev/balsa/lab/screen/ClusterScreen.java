package dev.balsa.lab.screen;

import dev.balsa.lab.lesson.Narrator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A screen with one row per node: its state on the left and its console log on the right.
 *
 * @param heading the first line
 * @param text the explanation above the rows; may be empty
 * @param nodes the nodes, from top to bottom
 * @param selected the selected node, or 0 for none
 * @param showFiles whether each row shows the mirror files instead
 * @param footer the last line, which lists the keys
 */
public record ClusterScreen(
    String heading,
    List<String> text,
    List<NodeDisplay> nodes,
    long selected,
    boolean showFiles,
    String footer) {
  /** The minimum terminal width. */
  public static final int COLUMNS_MIN = 80;

  /** The minimum terminal height. */
  public static final int ROWS_MIN = 24;

  /** The term and vote, the state machine, and the two log entries of the exercise. */
  private static final int FILE_ROWS = 4;

  /** The text can always have this many rows, which leaves two for each of nine nodes. */
  private static final int TEXT_ROWS_RESERVED = 4;

  /**
   * Renders exactly {@code rows} lines of exactly {@code columns} characters. Both must be at least
   * the minimum.
   *
   * @param isColored whether to add escape sequences for colors, which take no columns
   */
  public List<String> draw(int columns, int rows, boolean isColored) {
    List<String> lines = new ArrayList<>();
    lines.add(Text.fit(heading, columns));
    int textRows = textRows(columns, rows);
    if (textRows > 0) {
      lines.addAll(Text.head(wrapped(columns), columns, textRows));
    }
    // With different heights, equal files would look different.
    int height = (rows - 2 - textRows) / nodes.size() - 1;
    for (NodeDisplay node : nodes) {
      lines.addAll(area(node, columns, height, isColored));
    }
    while (lines.size() < rows - 1) {
      lines.add(Text.fit("", columns));
    }
    lines.add(Text.fit(footer, columns));
    return lines;
  }

  private List<String> wrapped(int columns) {
    return text.stream().flatMap(paragraph -> Text.wrap(paragraph, columns).stream()).toList();
  }

  /**
   * Returns the height of the text, leaving each node space for its title and one line, or for its
   * files.
   */
  private int textRows(int columns, int rows) {
    int forNode = 1 + (showFiles ? FILE_ROWS : 1);
    int atMost = Math.max(TEXT_ROWS_RESERVED, rows - 2 - forNode * nodes.size());
    return text.isEmpty() ? 0 : Math.min(wrapped(columns).size(), atMost);
  }

  /** Returns a title and {@code height} more lines. */
  private List<String> area(NodeDisplay node, int columns, int height, boolean isColored) {
    List<String> lines = new ArrayList<>();
    if (showFiles) {
      lines.add(title(node, " (" + node.processState() + ")", columns, isColored));
      lines.addAll(node.fileLines(columns, height));
      return lines;
    }
    int left = (columns - 1) / 2;
    int right = columns - 1 - left;
    String command = "tail -f node" + node.node() + "_CUSTOMLOG.log";
    lines.add(title(node, "", left, isColored) + "+" + Text.rule(command, right));
    List<String> all = node.files().consoleLines();
    // Probes must not push out the lines for which the exercise asks.
    Predicate<String> isKept = line -> all.size() <= height || !Narrator.isProbe(line);
    List<String> log = all.stream().filter(isKept).toList();
    int newLines = (int) all.stream().skip(node.oldLines()).filter(isKept).count();
    List<String> shown = new ArrayList<>(Text.tail(log, right, height));
    int end = Math.min(log.size(), height);
    for (int row = Math.max(0, end - newLines); row < end; row++) {
      shown.set(row, Color.NEW_LINE.paint(shown.get(row), isColored));
    }
    lines.addAll(Text.beside(Text.head(node.facts(), left, height), shown));
    return lines;
  }

  private String title(NodeDisplay node, String suffix, int width, boolean isColored) {
    String rule = Text.rule(node.title() + suffix, width);
    return node.color().paint(node.node() == selected ? "=>" + rule.substring(2) : rule, isColored);
  }
}
