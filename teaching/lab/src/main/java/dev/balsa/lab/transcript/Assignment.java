package dev.balsa.lab.transcript;

import dev.balsa.log.Sha256;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The student number of a lab and the values that its leaders write.
 *
 * @param srn the student number, or empty if the lab has no student
 * @param variable the key that the leaders write
 * @param first the first leader's value
 * @param second the next leader's value
 */
public record Assignment(String srn, String variable, String first, String second) {
  /** The default key. */
  public static final String VARIABLE = "VARIABLE";

  /** The default first value. */
  public static final String FIRST = "somerandomhack";

  /** The default second value. */
  public static final String SECOND = "HashCode";

  /** The assignment of a lab without a student. */
  public static final Assignment NONE = new Assignment("", VARIABLE, FIRST, SECOND);

  private static final String LETTERS = "abcdefghijkmnpqrstuvwxyz23456789";
  private static final int SUFFIX_LENGTH = 5;

  /**
   * Returns a copy whose values end in a suffix derived from the student number, so that copied
   * files reveal their owner. An empty number adds no suffix.
   */
  public Assignment forStudent(String number) {
    return number.isEmpty()
        ? this
        : new Assignment(
            number, variable, first + "-" + suffix(number, 0), second + "-" + suffix(number, 1));
  }

  /** Returns a copy in which each non-null argument replaces the current value. */
  public Assignment with(
      @Nullable String newVariable, @Nullable String newFirst, @Nullable String newSecond) {
    return new Assignment(
        srn,
        newVariable == null ? variable : newVariable,
        newFirst == null ? first : newFirst,
        newSecond == null ? second : newSecond);
  }

  /**
   * Returns the key that the page's and the terminal's write buttons use. It is never {@link
   * #variable}, whose value tells a new leader what to write.
   */
  public String ownKey() {
    return variable.equals("mine") ? "yours" : "mine";
  }

  private static String suffix(String srn, int which) {
    byte[] hash =
        Sha256.newDigest()
            .digest(("balsa lab " + which + " " + srn).getBytes(StandardCharsets.UTF_8));
    StringBuilder text = new StringBuilder(SUFFIX_LENGTH);
    for (int i = 0; i < SUFFIX_LENGTH; i++) {
      text.append(LETTERS.charAt(hash[i] & LETTERS.length() - 1));
    }
    return text.toString();
  }
}
