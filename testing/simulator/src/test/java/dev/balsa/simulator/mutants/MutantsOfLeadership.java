package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in leadership transfers and lease reads. */
final class MutantsOfLeadership {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfLeadership() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "M44a",
              "lease kept during and after a leadership transfer",
              CORE + "Lease.java",
              """
              !givenUp
                      && !state.transfer().isInProgress()
                      && !state.log()\
              """,
              "!state.log()"),
          usual(
              "M44b",
              "lease measured from the arrival of the response",
              CORE + "Lease.java",
              "follower.promised(beginsNanos[(int) (response.round() % ROUNDS)] + trustedNanos);",
              "follower.promised(state.nowNanos() + trustedNanos);"),
          usual(
              "L1",
              "lease ignores clock drift",
              CORE + "Lease.java",
              "response.promiseMillis() * NANOS_PER_MILLI / (1000 + drift) * (1000 - drift);",
              "response.promiseMillis() * NANOS_PER_MILLI + 0 * drift;"),
          usual(
              "L2",
              "lease allows only for the leader's clock drift",
              CORE + "Lease.java",
              "response.promiseMillis() * NANOS_PER_MILLI / (1000 + drift) * (1000 - drift);",
              "response.promiseMillis() * NANOS_PER_MILLI / 1000 * (1000 - drift);"),
          usual(
              "L3",
              "lease held without promises from a majority",
              CORE + "Lease.java",
              "!mayHold() || followers.quorumPromisedNanos() <= 0",
              "!mayHold()"),
          usual(
              "L4",
              "staleness measured from the response",
              NODE + "driver/Applier.java",
              "staleness.confirmed(query.requestedNanos());",
              "staleness.confirmed(clock.nanos());"),
          usual(
              "L5",
              "promise to a leader lost on restart",
              CORE + "VoteWithholding.java",
              "this.untilNanos = state.nowNanos() + state.timeouts().electionNanos();",
              "this.untilNanos = state.nowNanos();"),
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
