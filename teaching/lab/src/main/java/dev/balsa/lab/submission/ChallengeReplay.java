package dev.balsa.lab.submission;

import java.util.List;

/**
 * Replays the solution of a "Break Raft" challenge. Implementations must be thread-safe and should
 * stop when the calling thread is interrupted.
 */
public interface ChallengeReplay {
  /**
   * Replays one solution. An exception invalidates only this link.
   *
   * @param link a line of {@code challenges.txt}; untrusted
   * @param studentNumber determines the starting state, so that a copied link fails
   */
  Result replay(String link, String studentNumber);

  /**
   * The outcome of a replay.
   *
   * @param challenge the challenge's id, or "" if the link names none
   * @param solved whether the link produces the required failure
   * @param reason why the link does not count; ignored if it is solved
   * @param notes what the grader should know about a link that counts
   */
  record Result(String challenge, boolean solved, String reason, List<String> notes) {
    /** Creates a result without notes. */
    public Result(String challenge, boolean solved, String reason) {
      this(challenge, solved, reason, List.of());
    }
  }
}
