package dev.balsa.log;

import java.util.regex.Pattern;

/** Keeps untrusted text from forging a line in a log, or from controlling a terminal. */
public final class ControlCharacters {
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private ControlCharacters() {}

  /** Returns the text with a question mark in place of each control character. */
  public static String mask(String text) {
    return mask(text, "?");
  }

  /** Like {@link #mask(String)}, with another mark, which is neither a backslash nor a "$". */
  public static String mask(String text, String mark) {
    return CONTROL.matcher(text).replaceAll(mark);
  }
}
