package dev.balsa.lab.evidence;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats text and numbers for HTML and SVG. */
public final class Markup {
  private Markup() {}

  /** Escapes arbitrary text. */
  public static String text(String plain) {
    StringBuilder out = new StringBuilder(plain.length() + 16);
    for (int i = 0; i < plain.length(); i++) {
      char each = plain.charAt(i);
      switch (each) {
        case '&' -> out.append("&amp;");
        case '<' -> out.append("&lt;");
        case '>' -> out.append("&gt;");
        case '"' -> out.append("&quot;");
        default -> out.append(each < ' ' && each != '\n' ? '?' : each);
      }
    }
    return out.toString();
  }

  /**
   * Returns a table row of arbitrary texts.
   *
   * @param tag {@code th} or {@code td}
   */
  public static String row(String tag, List<String> cells) {
    return cells.stream()
        .map(cell -> "<" + tag + ">" + text(cell) + "</" + tag + ">")
        .collect(Collectors.joining("", "<tr>", "</tr>\n"));
  }

  /** Formats a length in pixels. */
  static String length(double pixels) {
    return String.format(Locale.ROOT, "%.1f", pixels);
  }
}
