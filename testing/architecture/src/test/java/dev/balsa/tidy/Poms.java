package dev.balsa.tidy;

import java.util.List;
import java.util.regex.Pattern;

/** The facts of the poms that the rules need. */
final class Poms {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private Poms() {}

  static List<String> modules(Source rootPom) {
    return MODULE.matcher(rootPom.text()).results().map(match -> match.group(1)).toList();
  }
}
