package dev.balsa.lab.submission;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A student's result in the "Break Raft" challenges.
 *
 * @param solved the ids of the solved challenges, distinct and sorted
 * @param notes the distinct reasons why links did not count, and notes on those that did
 */
public record Challenges(List<String> solved, List<String> notes) {
  /** The number of challenges. */
  public static final int COUNT = 7;

  /** The maximum number of links that are replayed per student. */
  static final int LINKS_MAX = 50;

  /** Replays the first {@value #LINKS_MAX} distinct links of a {@code challenges.txt}. */
  public static Challenges replay(String text, String studentNumber, ChallengeReplay replay) {
    List<String> links =
        text.lines().map(String::strip).filter(line -> !line.isEmpty()).distinct().toList();
    Set<String> solved = new TreeSet<>();
    List<String> notes = new ArrayList<>();
    if (links.size() > LINKS_MAX) {
      notes.add(ArchiveFiles.CHALLENGES + ": only the first " + LINKS_MAX + " links were replayed");
    }
    for (String link : links.subList(0, Math.min(links.size(), LINKS_MAX))) {
      ChallengeReplay.Result result;
      try {
        result = replay.replay(link, studentNumber);
      } catch (RuntimeException failed) {
        result = new ChallengeReplay.Result("", false, "replay failed: " + failed);
      }
      String subject =
          result.challenge().isEmpty()
              ? ArchiveFiles.CHALLENGES
              : "challenge " + result.challenge();
      if (result.solved()) {
        solved.add(result.challenge());
        result.notes().forEach(note -> notes.add(subject + ": " + note));
      } else {
        notes.add(subject + ": " + result.reason());
      }
    }
    return new Challenges(List.copyOf(solved), notes.stream().distinct().toList());
  }
}
