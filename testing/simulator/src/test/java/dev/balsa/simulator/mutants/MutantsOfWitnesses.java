package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in witnesses, the members that keep no state. */
final class MutantsOfWitnesses {
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfWitnesses() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "V1",
              "witness serves reads although it has no state",
              NODE + "turns/Request.java",
              "private boolean needsState = true;",
              "private boolean needsState = false;"),
          usual(
              "V2",
              "witness state compared with that of other members",
              NODE + "divergence/HashedMachine.java",
              "return machine instanceof Witness\n",
              "return machine instanceof Witness && hashes == null\n"));
}
