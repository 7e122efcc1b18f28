package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in reads that bypass the log. */
final class MutantsOfReads {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";

  private MutantsOfReads() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "M41",
              "read index served before the first commit of the term",
              CORE + "Leader.java",
              "return state.commitIndex() >= firstOwnIndex;",
              "return true;"),
          usual(
              "M42",
              "read served without a confirmation round",
              CORE + "Leader.java",
              "reads.confirmed(followers.quorumRound(round), state.effects());",
              "reads.confirmed(round, state.effects());"),
          usual(
              "M43",
              "old responses confirm a new read",
              CORE + "ReadQueue.java",
              "rounds.add(round);",
              "rounds.add(round - 1);"));
}
