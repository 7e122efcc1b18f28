package dev.balsa.lab.submission;

import java.util.regex.Pattern;

/** Makes untrusted text safe to print on a terminal. */
public final class Printable {
  private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

  private Printable() {}

  /** Truncates the text to {@code lengthMax} characters and replaces control characters by "?". */
  public static String of(String text, int lengthMax) {
    String shown = text.length() > lengthMax ? text.substring(0, lengthMax) + "…" : text;
    return UNSAFE.matcher(shown).replaceAll("?");
  }
}
