package dev.balsa.page.challenge;

import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entry point of {@code challenges.jar}. {@code balsa lab grade} loads it in an isolated class
 * loader, so it uses only JDK types. Thread-safe.
 */
public final class LinkReplay implements BiFunction<String, String, List<String>> {
  private static final Pattern LINK =
      Pattern.compile(
          "[^#]*#break-raft/([a-z-]{1,40})\\?student=([\\w./-]{0,40})&start=(\\d{1,7})"
              + "&core=([0-9a-f]{8})&moves=(.*)");

  /**
   * Replays an untrusted solution link from the given student's starting state.
   *
   * @return two strings: the challenge's id, or an empty string if the link is malformed; and why
   *     the link is not a solution, or an empty string if it is one
   */
  @Override
  public List<String> apply(String link, String student) {
    Matcher parts = LINK.matcher(link.strip());
    if (!parts.matches()) {
      return List.of("", "not a link to a solution");
    }
    String author = parts.group(2);
    try {
      Challenge challenge = Challenge.of(parts.group(1));
      if (!author.equalsIgnoreCase(student)) {
        String owner = author.isEmpty() ? "without a student number" : "for student " + author;
        return List.of(challenge.id(), "the link was made " + owner);
      }
      if (Integer.parseInt(parts.group(3)) != challenge.startId(student)) {
        return List.of(challenge.id(), "the link has another student's starting state");
      }
      String fault = fault(challenge, author, parts.group(5));
      String version = LinkReplay.class.getPackage().getImplementationVersion();
      if (!fault.isEmpty() && !parts.group(4).equals(version)) {
        fault += "; the link was made with core " + parts.group(4) + ", and this is " + version;
      }
      return List.of(challenge.id(), fault);
    } catch (IllegalArgumentException malformed) {
      return List.of("", String.valueOf(malformed.getMessage()));
    }
  }

  /** {@link RemovedRule} is global, so only one replay can run at a time. */
  private static synchronized String fault(Challenge challenge, String student, String moves) {
    return challenge.fault(student, moves);
  }
}
