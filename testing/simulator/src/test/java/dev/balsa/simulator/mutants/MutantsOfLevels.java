package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in cluster levels. All of their seeds mix builds. */
final class MutantsOfLevels {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfLevels() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "CL1",
              "snapshot written at the level of the build",
              NODE + "driver/Applier.java",
              "stateMachine.freeze(configuration.level())",
              "stateMachine.freeze(settings.build().highestLevel())"),
          usual(
              "CL2",
              "membership change resets the level",
              CORE + "MembershipTarget.java",
              "values()), now.level()",
              "values()), ClusterLevel.FIRST"),
          usual(
              "CL3",
              "command above the cluster level accepted",
              NODE + "driver/RequestIntake.java",
              "if (level > inForce) {",
              "if (level > settings.build().highestLevel()) {"));
}
