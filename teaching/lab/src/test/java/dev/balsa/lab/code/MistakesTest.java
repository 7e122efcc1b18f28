package dev.balsa.lab.code;

import static dev.balsa.lab.code.Stage.ELECTION;
import static dev.balsa.lab.code.Stage.HARD_CASES;
import static dev.balsa.lab.code.Stage.REPLICATION;
import static dev.balsa.lab.code.Stage.RESTART;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checker finds the classic mistakes, and accuses no correct solution. */
@FaultsTest
final class MistakesTest {
  private static final String UP_TO_DATE =
      "request.lastLogTerm() > log.lastTerm() || (request.lastLogTerm() == log.lastTerm()"
          + " && request.lastLogIndex() >= log.lastIndex())";

  /** A mistake, the stage that must find it, and pairs of text to replace in the solution. */
  record Mistake(String name, Stage stage, List<String> replacements) {
    Mistake(String name, Stage stage, String... replacements) {
      this(name, stage, List.of(replacements));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake(
              "votes twice in a term",
              ELECTION,
              " && (votedFor == NONE || votedFor == from)",
              " && role == Role.FOLLOWER"),
          new Mistake("does not vote for itself", ELECTION, "votedFor = id;", "votedFor = NONE;"),
          new Mistake("does not record its vote", ELECTION, "votedFor = from;", ""),
          new Mistake("keeps its vote in a new term", ELECTION, "votedFor = NONE;", ""),
          new Mistake("does not increment its term", ELECTION, "currentTerm++;", ""),
          new Mistake(
              "stays leader in a higher term",
              ELECTION,
              "role = Role.FOLLOWER; // higher term",
              ""),
          new Mistake(
              "steps down for an equal term",
              ELECTION,
              "message.term() > currentTerm",
              "message.term() >= currentTerm"),
          new Mistake(
              "ignores the term of a response",
              ELECTION,
              "message.term() > currentTerm",
              "message.term() > currentTerm && !(message instanceof AppendEntriesResponse)"),
          new Mistake("counts refusals as votes", ELECTION, " || !response.voteGranted()", ""),
          new Mistake(
              "stays a candidate beside a leader", ELECTION, "role = Role.FOLLOWER; // leader", ""),
          new Mistake("ignores heartbeats", ELECTION, "resetElectionTimer(); // leader", ""),
          new Mistake(
              "keeps its timer after a vote", ELECTION, "resetElectionTimer(); // vote", ""),
          new Mistake(
              "resets its timer for every candidate",
              ELECTION,
              "if (grants) {",
              "resetElectionTimer(); if (grants) {"),
          new Mistake("follows an old leader", ELECTION, "request.term() < currentTerm", "false"),
          new Mistake(
              "grants an old request",
              ELECTION,
              "request.term() == currentTerm && isUpToDate",
              "isUpToDate"),
          new Mistake(
              "clears its vote on a heartbeat",
              ELECTION,
              "role = Role.FOLLOWER; // leader",
              "role = Role.FOLLOWER; votedFor = NONE;"),
          new Mistake(
              "needs every vote", ELECTION, "2 * count > peers.size() + 1", "count > peers.size()"),
          new Mistake(
              "counts votes of old terms", ELECTION, " || response.term() != currentTerm", ""),
          new Mistake("does not compare logs", REPLICATION, UP_TO_DATE, "true"),
          new Mistake(
              "prefers the longer log",
              REPLICATION,
              UP_TO_DATE,
              "request.lastLogIndex() >= log.lastIndex()"),
          new Mistake(
              "compares only the last terms",
              REPLICATION,
              UP_TO_DATE,
              "request.lastLogTerm() >= log.lastTerm()"),
          new Mistake(
              "accepts a later term or a longer log",
              REPLICATION,
              UP_TO_DATE,
              "request.lastLogTerm() > log.lastTerm() || request.lastLogIndex() >= log.lastIndex()"),
          new Mistake(
              "requires a later term and a longer log",
              REPLICATION,
              UP_TO_DATE,
              "request.lastLogTerm() >= log.lastTerm() && request.lastLogIndex() >= log.lastIndex()"),
          new Mistake(
              "sends its term as lastLogTerm",
              REPLICATION,
              "log.lastIndex(), log.lastTerm())",
              "log.lastIndex(), currentTerm)"),
          new Mistake(
              "skips the check of prevLogTerm",
              REPLICATION,
              " || log.termAt(index) != request.prevLogTerm()",
              ""),
          new Mistake(
              "skips the check for heartbeats",
              REPLICATION,
              "log.termAt(index) != request.prevLogTerm()",
              "(log.termAt(index) != request.prevLogTerm() && !request.entries().isEmpty())"),
          new Mistake(
              "reads beyond its log",
              REPLICATION,
              "index > log.lastIndex() || log.termAt",
              "log.termAt"),
          new Mistake("keeps conflicting entries", REPLICATION, "log.deleteFrom(index);", ""),
          new Mistake("appends entries twice", REPLICATION, "if (index > log.lastIndex()) {", "{"),
          new Mistake(
              "commits beyond the new entries",
              REPLICATION,
              "request.leaderCommit(), index)",
              "request.leaderCommit(), log.lastIndex())",
              "log.entriesFrom(prev + 1)",
              "log.entriesFrom(prev + 1).stream().limit(1).toList()",
              "nextIndex[from]--;",
              "nextIndex[from] = 1;"),
          new Mistake(
              "commits before the consistency check",
              REPLICATION,
              "return false; // mismatch",
              "commitIndex = Math.max(commitIndex, Math.min(request.leaderCommit(), log.lastIndex())); re"
                  + "turn false;"),
          new Mistake(
              "never commits as a follower",
              REPLICATION,
              "commitIndex = Math.max(commitIndex, Math.min(request.leaderCommit(), index));",
              ""),
          new Mistake(
              "commits without a majority",
              REPLICATION,
              "onHeartbeatTimeout();\n  }\n\n  @Override",
              "commitIndex = log.lastIndex(); onHeartbeatTimeout();\n  }\n\n  @Override"),
          new Mistake(
              "takes matchIndex from its own log",
              REPLICATION,
              "request.prevLogIndex() + request.entries().size()",
              "log.lastIndex()"),
          new Mistake(
              "assumes that followers match",
              REPLICATION,
              "Arrays.fill(matchIndex, 0)",
              "Arrays.fill(matchIndex, log.lastIndex())"),
          new Mistake("does not reset matchIndex", REPLICATION, "Arrays.fill(matchIndex, 0);", ""),
          new Mistake(
              "never decrements nextIndex",
              REPLICATION,
              "nextIndex[from]--;\n      replicate(from);",
              ""),
          new Mistake("retries without a change", REPLICATION, "nextIndex[from]--;", ""),
          new Mistake(
              "applies uncommitted entries",
              REPLICATION,
              "lastApplied < commitIndex",
              "lastApplied < log.lastIndex()"),
          new Mistake(
              "applies only the last entry",
              REPLICATION,
              "apply(++lastApplied)",
              "apply(lastApplied = commitIndex)"),
          new Mistake("does not persist a new term", RESTART, "persist(); // term", ""),
          new Mistake(
              "keeps nextIndex from its last term",
              REPLICATION,
              "Arrays.fill(nextIndex, log.lastIndex() + 1);",
              "Arrays.setAll(nextIndex, i -> nextIndex[i] > 0 ? nextIndex[i] : log.lastIndex() + 1);"),
          new Mistake("does not persist its vote", RESTART, "persist(); // vote", ""),
          new Mistake("does not persist its candidacy", RESTART, "persist(); // candidacy", ""),
          new Mistake(
              "does not persist entries as a follower", RESTART, "persist(); // entries", ""),
          new Mistake(
              "does not persist entries as the leader", RESTART, "persist(); // command", ""),
          new Mistake(
              "persists before it changes its vote",
              RESTART,
              "votedFor = from;\n      persist(); // vote",
              "persist(); votedFor = from;"),
          new Mistake(
              "always truncates its log",
              HARD_CASES,
              "for (LogEntry entry :",
              "log.deleteFrom(index + 1); for (LogEntry entry :"),
          new Mistake(
              "counts a voter twice",
              HARD_CASES,
              "Set<Integer> votes = new HashSet<>()",
              "List<Integer> votes = new ArrayList<>()"),
          new Mistake("keeps the votes of its last election", HARD_CASES, "votes.clear();", ""),
          new Mistake(
              "takes half for a majority",
              HARD_CASES,
              "2 * count > peers.size() + 1",
              "2 * count >= peers.size() + 1"),
          new Mistake(
              "takes two for a majority", HARD_CASES, "2 * count > peers.size() + 1", "count >= 2"),
          new Mistake(
              "trusts responses of old terms", HARD_CASES, " || request.term() != currentTerm", ""),
          new Mistake(
              "adds the size of each acknowledged batch",
              HARD_CASES,
              "Math.max(matchIndex[from], request.prevLogIndex() + request.entries().size())",
              "nextIndex[from] - 1 + request.entries().size()"),
          new Mistake(
              "commits entries of old terms (Figure 8)",
              HARD_CASES,
              "log.termAt(n) == currentTerm && ",
              ""));

  static List<Mistake> mistakes() {
    return MISTAKES;
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void findsTheMistakeInAtMostThirtyMoves(Mistake mistake, @TempDir Path scratch)
      throws IOException {
    String source = Solutions.source("batches", mistake.replacements().toArray(String[]::new));
    long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    // The campaign includes the earlier stages, so that it prints the time that a student waits.
    StageResult result =
        Effort.choose(false, false, true)
            ? Solutions.check(source, mistake.stage(), scratch)
            : new Search(Solution.compile(source, scratch), mistake.stage())
                .check(new StudentConsole());
    double seconds =
        (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos) / 1e9;
    System.out.printf(
        "%-42s %4.1f CPU s, stage %d, %2d moves: %s%n",
        mistake, seconds, result.stage().number(), result.moves().size(), result.title());
    assertThat(result.passed()).isFalse();
    assertThat(result.moves()).hasSizeBetween(1, 30);
  }

  @Test
  void showsTheHarmOfFigure8AndItsCause(@TempDir Path scratch) throws IOException {
    Solution solution =
        Solution.compile(
            Solutions.source("batches", "log.termAt(n) == currentTerm && ", ""), scratch);
    StageResult result = new Search(solution, HARD_CASES).check(new StudentConsole());
    assertThat(result.title()).isEqualTo("Leader Completeness (§5.4)");
    assertThat(result.cause()).startsWith("Figure 8 (§5.4.2)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"batches", "heartbeats", "handout"})
  void acceptsACorrectSolution(String name, @TempDir Path scratch) throws IOException {
    Solution solution = Solution.compile(Solutions.source(name), scratch);
    int runs = Effort.choose(500, 2_000, 50_000);
    for (Stage stage : Stage.values()) {
      assertThat(
              new Search(solution, stage)
                  .find(Seeds.FIRST, runs)
                  .map(run -> run.failure() + ", " + run.departure() + ", " + run.moves()))
          .isEmpty();
    }
  }
}
