package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the rejoining of members that have lost their data. */
final class MutantsOfRejoin {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String LOG = "engine/log/src/main/java/dev/balsa/log/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";
  private static final String ADMISSION = NODE + "admission/";

  private MutantsOfRejoin() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "W1",
              "member that lost its data rejoins and votes under its old ID",
              LOG + "directory/MemberId.java",
              "return MARK | (random.getAsLong() & (MARK - 1) & ~NUMBER_MAX) | number;",
              "return number;"),
          usual(
              "W2",
              "all replacements of a member have the same ID",
              LOG + "directory/MemberId.java",
              "return MARK | (random.getAsLong() & (MARK - 1) & ~NUMBER_MAX) | number;",
              "return MARK | number;"),
          usual(
              "W3",
              "old member remains a voter alongside its replacement",
              CORE + "MembershipTarget.java",
              "return new MembershipTarget(with(without(voters, member), by), without(learners,"
                  + " by), left);",
              "return new MembershipTarget(with(voters, by), without(learners, by), left);"),
          usual(
              "W4",
              "active member considered lost",
              NODE + "driver/Contacts.java",
              "all.put(each.member, millisSince(each.nanos, nowNanos))",
              "all.put(each.member, millisSince(0, nowNanos))"),
          usual(
              "W5",
              "replacement votes before it has caught up",
              CORE + "MembershipTarget.java",
              "return old.containsAll(voters)\n        ?",
              "return old.containsAll(voters) || old.size() == voters.size()\n        ?"),
          usual(
              "W6",
              "member replaced without waiting for it to time out",
              NODE + "ReplicaReplacement.java",
              ">= unresponsiveMillis;",
              ">= 0;"),
          usual(
              "W7",
              "replacements wait for each other, even for one that is lost again",
              NODE + "ReplicaReplacement.java",
              "return !members.configuration().isJoint();",
              "return members.configuration().isStable();"),
          usual(
              "W8",
              "voter evicted from the known peers",
              ADMISSION + "KnownPeers.java",
              "voters.contains(member) ? 2",
              "voters.contains(member) ? 0"),
          usual(
              "W9",
              "cloned directory with the same boot counter admitted",
              ADMISSION + "KnownPeers.java",
              "boolean another = life != 0 && before.incarnation() != 0 && life != before.incarnation();",
              "boolean another = false;"),
          usual(
              "W10",
              "previous process not checked for liveness",
              ADMISSION + "KnownPeers.java",
              "boolean later = former.bootCounter() != 0 && former.bootCounter() <"
                  + " other.bootCounter();",
              "boolean later = false;"),
          usual(
              "W11",
              "recorded directory ID not compared",
              ADMISSION + "KnownPeers.java",
              "if (before == null) {",
              "if (before == null || before.bootCounter() > 0) {"));
}
