package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.hard;
import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in membership changes. */
final class MutantsOfMembers {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfMembers() {}

  static final List<Mutant> ALL =
      List.of(
          hard(
              "M30a",
              "snapshot contains the initial configuration",
              NODE + "driver/Applier.java",
              "configuration = entry.configuration();",
              "entry.configuration();"),
          hard(
              "M30b",
              "configuration in a snapshot ignored",
              CORE + "ConfigurationHistory.java",
              """
              known.clear();
                  known.add(new ConfigurationAt(index, configuration));\
              """,
              """
              ConfigurationAt before = newest();
                  known.clear();
                  known.add(new ConfigurationAt(index, before.configuration()));\
              """),
          hard(
              "M34",
              "configuration takes effect only when committed",
              CORE + "State.java",
              "return log.configurations().latest();",
              "return log.configurations().asOf(commitIndex).configuration();"),
          hard(
                  "M35",
                  "truncated configuration remains active",
                  CORE + "RaftLog.java",
                  "configurations.truncate(fromIndex);\n",
                  "")
              .and(
                  "configurations.append(entry.index(), entry.configuration());",
                  """
                  configurations.truncate(entry.index());
                        configurations.append(entry.index(), entry.configuration());\
                  """),
          usual(
              "M36",
              "second change accepted while one is in progress",
              CORE + "Reconfiguration.java",
              "if (!isCommitted() || now.isJoint()) {",
              "if (state.term() == 0) {"),
          hard(
                  "M37",
                  "change accepted before an entry of the leader's term commits",
                  CORE + "Reconfiguration.java",
                  "if (!leader.hasCommittedInTerm()) {",
                  "if (state.term() == 0) {")
              .and(
                  "|| !leader.hasCommittedInTerm() || leader.isWriteStalled()",
                  "|| leader.isWriteStalled()"),
          usual(
              "M38a",
              "election uses one majority of the combined old and new voters",
              CORE + "Configuration.java",
              "return isMajority(voters, agrees) && (outgoing.isEmpty() || isMajority(outgoing,"
                  + " agrees));",
              "return isMajority(electorate(), agrees);"),
          usual(
              "M38b",
              "commit uses one majority of the combined old and new voters",
              CORE + "ProgressTracker.java",
              """
              voters = half(configuration.voters());
                  outgoing = half(configuration.outgoing());\
              """,
              "voters = half(configuration.electorate());"),
          usual(
              "M39",
              "non-voting leader counts itself",
              CORE + "ProgressTracker.java",
              "return values[half.length - Configuration.majorityOf(half.length)];",
              """
              if (!java.util.Arrays.asList(half).contains(null)) {
                    values[0] = Math.max(values[0], own);
                    java.util.Arrays.sort(values, 0, half.length);
                  }
                  return values[half.length - Configuration.majorityOf(half.length)];\
              """),
          usual(
              "M40",
              "learner counted in the quorum",
              CORE + "ProgressTracker.java",
              "voters = half(configuration.voters());",
              "voters = half(configuration.members());"),
          usual(
              "C1",
              "learner campaigns",
              CORE + "Membership.java",
              "return !isRemoved() && configurations.votesFrom(commitIndex, id);",
              "return !isRemoved() && configurations.latest().isMember(id);"),
          usual(
                  "C2",
                  "new leader does not continue a change in progress",
                  CORE + "Reconfiguration.java",
                  "if (now.isStable()) {",
                  "if (now.isStable() || !isMine) {")
              .and(
                  "private boolean waitNoted;",
                  "private boolean waitNoted;\n  private boolean isMine;")
              .and(
                  "long index = leader.append(first);",
                  "isMine = true;\n    long index = leader.append(first);"),
          usual(
              "C3",
              "non-voting leader does not step down",
              CORE + "Reconfiguration.java",
              "return !now.isJoint() && !now.votes(state.id()) && isCommitted();",
              "return now.isNone();"),
          usual(
              "C4",
              "removed member not notified",
              CORE + "Membership.java",
              "return absent ? committed.index() : 0;",
              "return 0;"),
          usual(
              "C5",
              "member waiting to be added is notified of removal",
              CORE + "Membership.java",
              """
              && !committed.configuration().isMember(id)
                        && configurations.wasMemberBefore(committed.index(), id)) {\
              """,
              "&& !committed.configuration().isMember(id)) {"),
          usual(
              "C6",
              "new members vote before they have caught up",
              CORE + "Reconfiguration.java",
              "now.isJoint() || newVotersHaveCaughtUp(now);",
              "true;"),
          usual(
              "C7",
              "only the new half of a joint configuration counted",
              CORE + "ProgressTracker.java",
              "outgoing = half(configuration.outgoing());",
              ""));
}
