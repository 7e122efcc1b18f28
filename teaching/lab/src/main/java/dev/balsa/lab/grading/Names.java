package dev.balsa.lab.grading;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Compares people's names regardless of case, accents and punctuation. */
final class Names {
  private static final Pattern IGNORED = Pattern.compile("[\\u0300-\\u036F\\p{Cf}'‘’`]");
  private static final Pattern SEPARATOR = Pattern.compile("[^\\p{L}\\p{M}\\p{N}]+");

  private Names() {}

  static List<String> words(String name) {
    String plain = IGNORED.matcher(Normalizer.normalize(name, Normalizer.Form.NFKD)).replaceAll("");
    return SEPARATOR
        .splitAsStream(plain.toLowerCase(Locale.ROOT))
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
