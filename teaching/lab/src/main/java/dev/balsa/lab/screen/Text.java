package dev.balsa.lab.screen;

import dev.balsa.log.ControlCharacters;
import java.util.ArrayList;
import java.util.List;

/**
 * Fits text into rectangles of characters. A "~" marks omitted columns, and "..." marks omitted
 * lines. Control characters never reach the terminal.
 */
public final class Text {
  private static final String ELLIPSIS = "...";

  private Text() {}

  /** Pads text with spaces to the given width, or truncates it with a trailing "~". */
  public static String fit(String text, int width) {
    String clean = clean(text);
    if (clean.length() > width) {
      return width == 0 ? "" : clean.substring(0, width - 1) + "~";
    }
    return clean + " ".repeat(width - clean.length());
  }

  /** Replaces each control character with a dot, so that values cannot inject escape sequences. */
  public static String clean(String text) {
    return ControlCharacters.mask(text, ".");
  }

  /** Wraps text at spaces. Words longer than a line are split. */
  public static List<String> wrap(String text, int width) {
    List<String> lines = new ArrayList<>();
    for (String paragraph : text.split("\n", -1)) {
      StringBuilder line = new StringBuilder();
      for (String word : clean(paragraph).split(" ", -1)) {
        String rest = word;
        if (!line.isEmpty() && line.length() + 1 + rest.length() > width) {
          lines.add(line.toString());
          line.setLength(0);
        }
        if (!line.isEmpty()) {
          line.append(' ');
        }
        while (line.length() + rest.length() > width) {
          int room = width - line.length();
          lines.add(line + rest.substring(0, room));
          rest = rest.substring(room);
          line.setLength(0);
        }
        line.append(rest);
      }
      lines.add(line.toString());
    }
    return lines;
  }

  /** Returns a line of dashes that contains a title. */
  public static String rule(String title, int width) {
    return fit("-- " + title + " " + "-".repeat(Math.max(0, width - title.length() - 4)), width);
  }

  /** Fits lines to an exact width and a positive height, keeping the first ones. */
  public static List<String> head(List<String> lines, int width, int height) {
    if (lines.size() <= height) {
      return block(lines, width, height);
    }
    List<String> kept = new ArrayList<>(lines.subList(0, height));
    kept.add(
        fit(kept.removeLast().stripTrailing(), Math.max(0, width - ELLIPSIS.length())) + ELLIPSIS);
    return block(kept, width, height);
  }

  /** Fits lines to an exact width and a positive height, keeping the last ones. */
  public static List<String> tail(List<String> lines, int width, int height) {
    if (lines.size() <= height) {
      return block(lines, width, height);
    }
    int omitted = lines.size() - height + 1;
    List<String> kept = new ArrayList<>(lines.subList(omitted, lines.size()));
    kept.addFirst(ELLIPSIS + " " + (height == 1 ? lines.getLast() : omitted + " earlier lines"));
    return block(kept, width, height);
  }

  private static List<String> block(List<String> lines, int width, int height) {
    List<String> block = new ArrayList<>();
    for (String line : lines) {
      block.add(fit(line, width));
    }
    while (block.size() < height) {
      block.add(" ".repeat(width));
    }
    return block;
  }

  /** Joins two blocks of equal height side by side, separated by a vertical bar. */
  public static List<String> beside(List<String> left, List<String> right) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < left.size(); i++) {
      lines.add(left.get(i) + "|" + right.get(i));
    }
    return lines;
  }
}
