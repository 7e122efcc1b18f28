package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Mistakes in the node around the core: applying, answering clients, giving back. */
final class MutantsOfNode {
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfNode() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "M26",
              "applies beyond the commit index",
              NODE + "driver/Applier.java",
              "log.read(from, commitIndex, settings.limits().applyBytesMax());",
              "log.read(from, Long.MAX_VALUE, settings.limits().applyBytesMax());"),
          usual(
              "M27",
              "entries found in the log at a restart are applied twice",
              NODE + "driver/Applier.java",
              "        result = stateMachine.apply(entry);",
              """
              if (entry.index() <= log.recovered().lastIndex()) {
                        stateMachine.apply(entry);
                      }
                      result = stateMachine.apply(entry);\
              """),
          usual(
              "M28",
              "index counts as applied before its data is",
              NODE + "driver/Applier.java",
              "if (ready.readIndex() <= appliedIndex.get()) {",
              "if (ready.readIndex() <= commitIndex) {"),
          usual(
              "R12",
              "first of several writes that is applied answers them all",
              NODE + "requests/PendingProposals.java",
              """
              int at = (int) (index & (ring.length() - 1));
                    proposal.filed(\
              """,
              """
              int at = (int) (first & (ring.length() - 1));
                    proposal.filed(\
              """),
          usual(
              "R13",
              "no answer to clients whose command is lost with its leader",
              NODE + "requests/OpenRequests.java",
              """
              if (!requests.isEmpty()) {
                    toApplier\
              """,
              """
              if (!requests.isEmpty() && !(cause instanceof Unknown)) {
                    toApplier\
              """),
          usual(
              "R18",
              "quota of failed requests is never given back",
              NODE + "turns/Request.java",
              """
              release();
                  completeExceptionally(cause);\
              """,
              "    completeExceptionally(cause);"),
          usual(
              "R20",
              "reads answered from whatever was applied last",
              NODE + "driver/Applier.java",
              "if (ready.readIndex() <= appliedIndex.get()) {",
              "if (ready.readIndex() >= 0) {"),
          usual(
              "N1",
              "commands still wait for a write of a leader that was deposed",
              NODE + "driver/ConsensusLoop.java",
              "turned.role() == RoleName.LEADER\n            && ",
              "(writes && turned.role() != RoleName.LEADER)\n            || "),
          usual(
              "N2",
              "commands that wait for a write have no deadline",
              NODE + "requests/OpenRequests.java",
              "if (nowNanos >= expiryNanos) {",
              "if (nowNanos >= expiryNanos && !writes) {"));
}
