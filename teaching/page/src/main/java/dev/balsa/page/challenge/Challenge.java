package dev.balsa.page.challenge;

import dev.balsa.core.safety.Violation.Property;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The challenges, each named after the rule that it removes. Scripts are {@link Move moves} in
 * which the letters A to E stand for nodes; {@link Start} assigns the numbers.
 */
public enum Challenge {
  ONE_VOTE(
      "one-vote",
      3,
      Property.ELECTION_SAFETY,
      "crash-A,restart-A",
      "timeout-A,timeout-B,step,step,step,step"),
  PERSISTED_VOTE(
      "persisted-vote",
      3,
      Property.ELECTION_SAFETY,
      "crash-A,restart-A",
      "cut-A-B,timeout-A,timeout-B,step,step,delay-B-C-1,step,crash-C,restart-C,step,step"),
  ELECTION_RESTRICTION(
      "election-restriction",
      3,
      Property.LEADER_COMPLETENESS,
      "",
      "isolate-C,write-A,run,crash-A,heal,timeout-C,run"),
  CONSISTENCY_CHECK(
      "consistency-check",
      3,
      Property.STATE_MACHINE_SAFETY,
      "",
      "isolate-A,write-A,timeout-B,run,heal,timeout-B,run"),
  CURRENT_TERM_COMMIT(
      "current-term-commit",
      5,
      Property.LEADER_COMPLETENESS,
      "cut-A-C,cut-A-D,cut-A-E,write-A,run,crash-A,heal",
      "timeout-E,step,step,step,step,isolate-E,crash-E,restart-A,timeout-A,run,timeout-A,"
          + "step,step,step,step,step,step,step,step,step,step,isolate-A,crash-A,"
          + "restart-E,heal,timeout-E,run,timeout-E,run"),
  READ_CONFIRMATION(
      "read-confirmation",
      3,
      Property.LINEARIZABILITY,
      "",
      "isolate-A,timeout-B,run,write-B,run,read-A"),
  PRE_VOTE("pre-vote", 3, null, "", "isolate-C,timeout-C,heal,timeout-A,run");

  /** Every challenge begins with leader A and one write that all nodes have applied. */
  private static final String COMMON_SETUP = "timeout-A,run,write-A,run,timeout-A,run";

  /** The version of the page that took any read of an outdated state for a stale read. */
  private static final String VERSION_WITHOUT_CLIENT_HISTORY = "3cbbad6b";

  private final String id;
  private final int nodes;
  private final @Nullable Property goal;
  private final String setup;
  private final String solution;

  Challenge(String id, int nodes, @Nullable Property goal, String setup, String solution) {
    this.id = id;
    this.nodes = nodes;
    this.goal = goal;
    this.setup = setup;
    this.solution = solution;
  }

  /**
   * Returns the challenge with the given id.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Challenge of(String id) {
    for (Challenge challenge : values()) {
      if (challenge.id.equals(id)) {
        return challenge;
      }
    }
    throw new IllegalArgumentException("the challenge is unknown");
  }

  /** Returns the name that links use. */
  public String id() {
    return id;
  }

  /** Returns the number of nodes. */
  public int nodes() {
    return nodes;
  }

  /** Returns the safety property to violate, or null if the goal is to depose a healthy leader. */
  @Nullable Property goal() {
    return goal;
  }

  String setup() {
    return setup.isEmpty() ? COMMON_SETUP : COMMON_SETUP + "," + setup;
  }

  /** Returns a number that identifies a student's starting state in links. */
  public int startId(String student) {
    return new Start(this, student).id();
  }

  /** Returns the model solution for a student's starting state, as text for {@link Move#parse}. */
  public String solution(String student) {
    return new Start(this, student).assignNodes(solution);
  }

  /**
   * Checks a student's moves. A solution causes the failure without the rule, and only without it.
   *
   * @return why the moves are not a solution, or an empty string if they are one
   * @throws IllegalArgumentException if the moves are malformed
   */
  public String fault(String student, String moves) {
    List<Move> parsed = Move.parse(moves, nodes);
    if (Attempt.replay(this, student, true, parsed).outcome() != Attempt.Outcome.BROKEN) {
      return "the moves do not cause the failure";
    }
    if (Attempt.replay(this, student, false, parsed).outcome() == Attempt.Outcome.BROKEN) {
      return "the moves cause the failure even with the rule";
    }
    return "";
  }

  /**
   * Returns whether moves are no solution, but count because the page that made their link took
   * them for one.
   *
   * @param version the version in the link
   * @throws IllegalArgumentException if the moves are malformed
   */
  public boolean keepsCredit(String student, String moves, String version) {
    if (this != READ_CONFIRMATION || !version.equals(VERSION_WITHOUT_CLIENT_HISTORY)) {
      return false;
    }
    Attempt attempt = Attempt.replay(this, student, true, Move.parse(moves, nodes));
    return attempt.outcome() != Attempt.Outcome.BROKEN && attempt.missedCommittedWrite();
  }
}
