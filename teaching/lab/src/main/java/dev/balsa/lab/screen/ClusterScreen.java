package dev.balsa.lab.screen;

import java.util.ArrayList;
import java.util.List;

/**
 * A screen with one row per node: its state on the left and its console log on the right.
 *
 * @param heading the first line
 * @param text the explanation above the rows; may be empty
 * @param nodes the nodes, from top to bottom
 * @param selected the selected node, or 0 for none
 * @param showFiles whether the right side shows the mirror files instead of the console log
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

  /** Two rows per file, enough at the minimum width after the first value is written. */
  private static final int FILE_ROWS = 6;

  /** Renders exactly {@code rows} lines of exactly {@code columns} characters. */
  public List<String> draw(int columns, int rows) {
    List<String> lines = new ArrayList<>();
    lines.add(Text.fit(heading, columns));
    int textRows = textRows(columns, rows);
    if (textRows > 0) {
      List<String> wrapped = wrapped(columns);
      lines.addAll(
          Text.block(wrapped.subList(0, Math.min(textRows, wrapped.size())), columns, textRows));
    }
    int left = (columns - 1) / 2;
    int right = columns - 1 - left;
    int space = rows - 2 - textRows;
    for (int i = 0; i < nodes.size(); i++) {
      int height = space / nodes.size() + (i < space % nodes.size() ? 1 : 0);
      lines.addAll(area(nodes.get(i), left, right, height));
    }
    while (lines.size() < rows - 1) {
      lines.add(Text.fit("", columns));
    }
    List<String> fitting = new ArrayList<>(lines.subList(0, rows - 1));
    fitting.add(Text.fit(footer, columns));
    return fitting;
  }

  private List<String> wrapped(int columns) {
    List<String> wrapped = new ArrayList<>();
    for (String paragraph : text) {
      wrapped.addAll(Text.wrap(paragraph, columns));
    }
    return wrapped;
  }

  /**
   * Returns the height of the text, leaving each node space for its title and one line, or for its
   * files.
   */
  private int textRows(int columns, int rows) {
    int forNode = 1 + (showFiles ? FILE_ROWS : 1);
    int atMost = Math.max(0, rows - 2 - forNode * nodes.size());
    return text.isEmpty() ? 0 : Math.min(wrapped(columns).size(), atMost);
  }

  private List<String> area(NodeDisplay node, int left, int right, int height) {
    if (height <= 0) {
      return List.of();
    }
    String title = Text.rule(node.title(), left);
    String marked = node.node() == selected ? "=>" + title.substring(2) : title;
    List<String> lines = new ArrayList<>();
    String rightTitle =
        showFiles
            ? "cat " + node.address().replace(':', '_') + ".*"
            : "tail -f node" + node.node() + "_CUSTOMLOG.log";
    lines.add(marked + "+" + Text.rule(rightTitle, right));
    List<String> facts = node.facts();
    List<String> shown =
        showFiles ? node.fileLines(right, height - 1) : node.files().consoleLines();
    lines.addAll(
        Text.beside(
            Text.block(facts.subList(0, Math.min(facts.size(), height - 1)), left, height - 1),
            Text.block(shown, right, height - 1)));
    return lines;
  }
}
