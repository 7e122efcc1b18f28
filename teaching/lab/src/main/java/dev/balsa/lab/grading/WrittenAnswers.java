package dev.balsa.lab.grading;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a student's {@code answers.txt} at the numbers of the questions. */
final class WrittenAnswers {
  /** The key of the text before the first number. */
  static final int UNNUMBERED = Integer.MAX_VALUE;

  /** Matches "1.", "2)", "(3)", "Q4", "**Answer 5:**" and "## 6", but not "7 nodes" or "8.5 s". */
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?i)(\\h*+)[#*(\\h]*+(?:(?:question|answer|ans|q|a)[.\\h]*+(\\d\\d?)\\b"
              + "|(\\d\\d?)(?=\\*{0,2}(?:[.):](?!\\d)|\\h[-–]\\h|\\h*$)))[.):*\\h–-]*+");

  private WrittenAnswers() {}

  /** Returns the nonblank answers by number. A repeated or indented number starts no answer. */
  static SortedMap<Integer, String> split(String text) {
    SortedMap<Integer, String> answers = new TreeMap<>();
    int current = UNNUMBERED;
    int indent = Integer.MAX_VALUE;
    for (String line : text.lines().toList()) {
      Matcher match = NUMBER.matcher(line);
      int start = 0;
      // Numbers may be aligned at the right.
      if (match.lookingAt() && match.group(1).replace("\t", "  ").length() - 1 <= indent) {
        int number = Integer.parseInt(match.group(match.group(2) == null ? 3 : 2));
        if (!answers.containsKey(number)) {
          current = number;
          indent = match.group(1).replace("\t", "  ").length();
          start = match.end();
        }
      }
      answers.merge(current, line.substring(start), (before, next) -> before + "\n" + next);
    }
    answers.replaceAll((_, answer) -> answer.strip());
    answers.values().removeIf(String::isEmpty);
    return answers;
  }
}
