package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in leadership transfers and bounded reads. */
final class MutantsOfLeadership {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfLeadership() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "L4",
              "staleness measured from the response",
              NODE + "driver/Applier.java",
              "staleness.confirmed(query.requestedNanos());",
              "staleness.confirmed(clock.nanos());"),
          usual(
              "T1",
              "every election flagged as a leadership transfer",
              CORE + "Candidate.java",
              "return preVote ? elect(state, false, votersDiskNanos) :",
              "return preVote ? elect(state, true, votersDiskNanos) :"),
          usual(
              "T2",
              "proposals accepted during a leadership transfer",
              CORE + "Transfer.java",
              """
              state.reject(proposal, Rejection.HANDING_OVER);
                  }
                  return isInProgress();\
              """,
              """
              }
                  return false;\
              """),
          usual(
              "T3",
              "failed transfer never times out",
              CORE + "Transfer.java",
              "state.nowNanos() - deadlineNanos >= 0",
              "state.term() < 0"));
}
