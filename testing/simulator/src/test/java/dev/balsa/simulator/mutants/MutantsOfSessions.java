package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Mistakes in what makes a command be applied once. */
final class MutantsOfSessions {
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfSessions() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "X1",
              "command applied each time it comes",
              NODE + "sessions/Sessions.java",
              "    if (before != null) {",
              "    if (before != null && before.isEmpty()) {"),
          usual(
              "X2",
              "sessions left out of a snapshot",
              NODE + "sessions/Sessions.java",
              "      new SessionSnapshot(nowMillis, sessions).write(out, hash);\n",
              ""),
          usual(
              "X3",
              "sessions of a snapshot not looked at after a restart",
              NODE + "sessions/Sessions.java",
              "    table = restored;",
              "    table = new SessionTable(restored.nowMillis(), List.of());"),
          usual(
              "X4",
              "session expired by the clock of the member",
              NODE + "sessions/SessionTable.java",
              "deadlines.firstKey() <= nowMillis)",
              "deadlines.firstKey() <= nowMillis + System.nanoTime() / 1_000 % 1_000)"),
          usual(
              "X5",
              "answer of another number given",
              NODE + "sessions/Sessions.java",
              "    if (before != null) {",
              """
              if (before != null) {
                    before = session.results().get(session.results().lastKey());\
              """),
          usual(
              "X6",
              "command whose client has given it up is applied",
              NODE + "sessions/Sessions.java",
              "command.number() < session.answeredBelow()",
              "command.number() < 0"),
          usual(
              "X7",
              "command that may have been applied reported as not done",
              NODE + "sessions/SessionCall.java",
              "      ambiguous = true;\n    } else {",
              "      attempts++;\n    } else {"),
          usual(
              "X8",
              "command that is sent again gets a new number",
              NODE + "sessions/SessionWindow.java",
              "    call.sent(answers);\n",
              """
              call.sent(answers);
                  if (call.attempts() > 1) {
                    calls.remove(call.number);
                    add(call);
                  }
              """),
          usual(
              "X9",
              "session takes its numbers in any order",
              NODE + "sessions/Sessions.java",
              "command.number() > session.next()",
              "command.number() < 0"),
          usual(
              "X10",
              "calls left over from an expired session go behind later ones",
              NODE + "sessions/ClientSession.java",
              "waiting.addFirst(call);",
              "waiting.addLast(call);"));
}
