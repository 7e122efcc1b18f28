package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the driver: applying entries, responding to clients and releasing quota. */
final class MutantsOfNode {
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfNode() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "M26",
              "entries applied beyond the commit index",
              NODE + "driver/Applier.java",
              "log.read(from, commitIndex, bytesMax)",
              "log.read(from, Long.MAX_VALUE, bytesMax)"),
          usual(
              "M27",
              "recovered entries applied twice",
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
              "read waits for the commit index instead of the applied index",
              NODE + "driver/Applier.java",
              "&& (ready.readIndex() <= appliedIndex.get()",
              "&& (ready.readIndex() <= commitIndex"),
          usual(
              "R12",
              "first applied write of a batch completes all of them",
              NODE + "driver/PendingProposals.java",
              """
              int at = (int) (index & (ring.length() - 1));
                    proposal.appended(\
              """,
              """
              int at = (int) (first & (ring.length() - 1));
                    proposal.appended(\
              """),
          usual(
              "R13",
              "no response to a command lost with its leader",
              NODE + "driver/OpenRequests.java",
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
              "quota of failed requests never released",
              NODE + "agents/NodeRequest.java",
              """
              release();
                  completeExceptionally(cause);\
              """,
              "    completeExceptionally(cause);"),
          usual(
              "R20",
              "reads served without waiting for the read index",
              NODE + "driver/Applier.java",
              "ready.readIndex() <= appliedIndex.get()",
              "true"),
          usual(
              "N1",
              "commands keep waiting for a write of a deposed leader",
              NODE + "driver/HeldProposals.java",
              "writeInFlight = mayHold && ",
              "writeInFlight = (writeInFlight && core.role() != RoleName.LEADER) || mayHold && "),
          usual(
              "N2",
              "commands waiting for a write have no deadline",
              NODE + "driver/OpenRequests.java",
              "if (nowNanos >= expiryNanos) {",
              "if (nowNanos >= expiryNanos && !held.isWriteInFlight()) {"));
}
