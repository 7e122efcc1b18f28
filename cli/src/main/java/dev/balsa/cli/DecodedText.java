package dev.balsa.cli;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the JVM could decode its arguments and working directory. The JVM decodes them
 * according to the locale and substitutes U+FFFD on failure; such text must not be stored or used
 * as a file name.
 */
final class DecodedText {
  private static final char REPLACEMENT = '\uFFFD';

  private static final String REASON =
      " cannot be read: it is not valid in the current locale's encoding. No changes "
          + "were made. Set LC_ALL to a UTF-8 locale listed by 'locale -a'.";

  private DecodedText() {}

  /** Returns an error message if an argument or the directory was not decoded, or null. */
  static @Nullable String rejection(List<String> arguments, String workingDirectory) {
    for (String argument : arguments) {
      if (isReplaced(argument)) {
        return "The argument '" + argument + "'" + REASON;
      }
    }
    return isReplaced(workingDirectory)
        ? "The name of the working directory, '" + workingDirectory + "'," + REASON
        : null;
  }

  private static boolean isReplaced(String text) {
    return text.indexOf(REPLACEMENT) >= 0;
  }
}
