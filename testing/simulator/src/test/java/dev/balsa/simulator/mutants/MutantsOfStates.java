package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the detection of state machine divergence. */
final class MutantsOfStates {
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfStates() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "H1",
              "command results omitted from the state hash",
              NODE + "divergence/HashedMachine.java",
              "hash = mixed(mixed(mixed(hash, entry.index()), entry.payload()), result);",
              "hash = mixed(mixed(hash, entry.index()), entry.payload());"),
          usual(
              "H2",
              "state hash reset by a snapshot",
              NODE + "divergence/HashedMachine.java",
              "    hash = restoredHash;",
              "    hash = 0;"),
          usual(
              "H3",
              "states compared at different indexes",
              NODE + "divergence/DivergenceDetector.java",
              "byIndex.computeIfAbsent(each.index(),",
              "byIndex.computeIfAbsent(each.index() / 100,"),
          usual(
              "H4",
              "majority stops instead of the divergent member",
              NODE + "Divergence.java",
              "if (!hash.equals(agreed)) {",
              "if (hash.equals(agreed)) {"),
          usual(
              "H5",
              "hash of one voter treated as that of a majority",
              NODE + "divergence/DivergenceDetector.java",
              "if (configuration.isQuorum(voter -> hash.equals(hashes.get(voter)))) {",
              "if (configuration.isQuorum(voter -> hashes.containsKey(voter))) {"),
          usual(
              "H6",
              "divergent member is reported but keeps running",
              NODE + "divergence/DivergenceDetector.java",
              "if (divergence.divergedMembers().contains(self)) {",
              "if (divergence.divergedMembers().size() > divergence.hashes().size()) {"));
}
