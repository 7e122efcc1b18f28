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

  private static final String KEPT_CREDIT =
      "counted because an earlier version of the page accepted it, although no client saw a stale value";

  /**
   * Replays an untrusted solution link from the given student's starting state.
   *
   * @return first the challenge's id, or an empty string if the link is malformed; then any notes
   *     for the grader; and last why the link does not count, or an empty string if it does
   */
  @Override
  public List<String> apply(String link, String student) {
    return replay(link, student);
  }

  /** {@link RemovedRule} is global, so only one replay can run at a time. */
  private static synchronized List<String> replay(String link, String student) {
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
      if (challenge.keepsCredit(author, parts.group(5), parts.group(4))) {
        return List.of(challenge.id(), KEPT_CREDIT, "");
      }
      String fault = challenge.fault(author, parts.group(5));
      String version = LinkReplay.class.getPackage().getImplementationVersion();
      if (!fault.isEmpty() && !parts.group(4).equals(version)) {
        fault += "; the link was made with core " + parts.group(4) + ", and this is " + version;
      }
      return List.of(challenge.id(), fault);
    } catch (IllegalArgumentException malformed) {
      return List.of("", String.valueOf(malformed.getMessage()));
    }
  }
}
