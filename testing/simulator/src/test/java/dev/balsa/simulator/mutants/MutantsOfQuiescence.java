package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the quiescence of idle groups. */
final class MutantsOfQuiescence {
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";
  private static final String GROUPS = "engine/groups/src/main/java/dev/balsa/groups/";

  private MutantsOfQuiescence() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "Q1",
              "quiesced follower does not wake when its leader exits",
              NODE + "driver/ConsensusLoop.java",
              "events.add(new Event.Disconnected(connection.member()));",
              ""),
          usual(
              "Q2",
              "message does not wake a quiesced group",
              GROUPS + "Quiescence.java",
              "if (events.isEmpty() && nowNanos < wakeNanos) {",
              "if (nowNanos < wakeNanos) {"));
}
