package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the request lifecycle of a client port and in the outcomes that it reports. */
final class MutantsOfPort {
  private static final String LIFECYCLE =
      "engine/node/src/main/java/dev/balsa/node/RequestLifecycle.java";

  private MutantsOfPort() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "P1",
              "expired request is still proposed",
              LIFECYCLE,
              "    return stage.compareAndSet(Stage.WAITING, Stage.PROPOSED);",
              "    return stage.compareAndSet(Stage.WAITING, Stage.PROPOSED) || true;"),
          usual(
              "P2",
              "applied write reported as not done",
              LIFECYCLE,
              "case APPLIED -> Outcome.DONE;",
              "case APPLIED -> Outcome.NOT_DONE;"),
          usual(
              "P3",
              "timeout after the proposal reported as not done",
              LIFECYCLE,
              "case PROPOSED -> Outcome.UNKNOWN;",
              "case PROPOSED -> Outcome.NOT_DONE;"),
          usual(
              "P4",
              "unknown outcome reported as not done",
              LIFECYCLE,
              "cause instanceof RequestException.NotDone)",
              "cause instanceof RequestException)"),
          usual(
              "P5",
              "write reported as done before it is applied",
              LIFECYCLE,
              "case PROPOSED -> Outcome.UNKNOWN;",
              "case PROPOSED -> Outcome.DONE;"));
}
