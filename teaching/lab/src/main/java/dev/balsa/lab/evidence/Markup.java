package dev.balsa.lab.evidence;

import java.util.Locale;

/** Formats text and numbers for HTML and SVG. */
final class Markup {
  private Markup() {}

  /** Escapes arbitrary text. */
  static String text(String plain) {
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

  /** Formats a length in pixels. */
  static String length(double pixels) {
    return String.format(Locale.ROOT, "%.1f", pixels);
  }
}
