package dev.balsa.lab.grading;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Compares people's names regardless of case, accents and punctuation. */
final class Names {
  private static final Pattern IGNORED = Pattern.compile("[\\u0300-\\u036F\\p{Cf}'‘’`]");
  private static final Pattern SEPARATOR = Pattern.compile("[^\\p{L}\\p{M}\\p{N}]+");

  /** No name has more words. */
  static final int WORDS_MAX = 30;

  private Names() {}

  /** Returns a text that is equal for names with the same words in any order. */
  static String sorted(String name) {
    return String.join(" ", words(name).stream().sorted().toList());
  }

  /**
   * Returns whether a listed name has each word and initial of a typed one, each in a word of its
   * own. Initials alone are no name, and a listed initial confirms no typed word.
   */
  static boolean confirms(String listed, String typed) {
    List<String> unused = new ArrayList<>(words(listed));
    List<String> initials = new ArrayList<>();
    List<String> words = words(typed);
    for (String word : words) {
      if (word.length() == 1 && !Character.isIdeographic(word.charAt(0))) {
        initials.add(word);
      } else if (!unused.remove(word)) {
        return false;
      }
    }
    unused.replaceAll(word -> word.substring(0, 1));
    return initials.size() < words.size() && initials.stream().allMatch(unused::remove);
  }

  /** Returns whether a wrong encoding of the list can be why two names differ. */
  static boolean mayBeGarbled(String listed, String name) {
    return !listed.matches("\\p{ASCII}*") && !name.matches("\\p{ASCII}*");
  }

  static List<String> words(String name) {
    String plain = IGNORED.matcher(Normalizer.normalize(name, Normalizer.Form.NFKD)).replaceAll("");
    return SEPARATOR
        .splitAsStream(plain.toLowerCase(Locale.ROOT))
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
