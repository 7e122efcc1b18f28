package dev.balsa.lab.screen;

import java.util.ArrayList;
import java.util.List;

/** The notice that is shown if the terminal is too small. */
final class TooSmallNotice {
  private TooSmallNotice() {}

  /** Renders the areas if they fit, or else a request to enlarge the terminal. */
  static List<String> orElse(ClusterScreen areas, int columns, int rows) {
    if (columns >= ClusterScreen.COLUMNS_MIN && rows >= ClusterScreen.ROWS_MIN) {
      return areas.draw(columns, rows);
    }
    List<String> lines =
        new ArrayList<>(
            Text.wrap(
                "Please make this window at least "
                    + ClusterScreen.COLUMNS_MIN
                    + " by "
                    + ClusterScreen.ROWS_MIN
                    + "; it is "
                    + columns
                    + " by "
                    + rows
                    + ". Press q to quit.",
                columns));
    while (lines.size() < rows) {
      lines.add("");
    }
    List<String> fitted = new ArrayList<>();
    for (String line : lines.subList(0, rows)) {
      fitted.add(Text.fit(line, columns));
    }
    return fitted;
  }
}
