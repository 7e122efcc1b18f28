package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/**
 * Planted bugs that a scenario test detects but seeds do not. They either require conditions that
 * seeds rarely or never generate, such as slow disks on all members, or only waste bandwidth.
 */
public final class MutantsOfStories {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";

  public static final List<Mutant> ALL =
      List.of(
          usual(
              "Y1",
              "leader with a slow disk steps down although no other disk is faster",
              CORE + "Leader.java",
              "if (isWriteStalled() && followers.anyHasFasterDisk()) {",
              "if (isWriteStalled()) {"),
          usual(
              "Y2",
              "election times out before the votes are persisted",
              CORE + "Candidate.java",
              "freshDeadlineNanos() + disksNanos;",
              "freshDeadlineNanos();"),
          usual(
              "Y3",
              "member treats lost acknowledged entries as an ordinary gap",
              CORE + "Follower.java",
              "if (lacksAcknowledged(request)) {",
              "if (request.term() < 0) {"),
          usual(
              "Y5",
              "every rejection after a lost message causes a resend",
              CORE + "Progress.java",
              "rejection.round() <= resumedRound",
              "rejection.round() < 0"),
          usual(
              "Y6",
              "snapshot chunks resent after a timeout",
              "engine/node/src/main/java/dev/balsa/node/snapshots/OutgoingSnapshot.java",
              "probeDue = unacknowledgedBytes() > 0;",
              "next = wanted.getFirst().from();"),
          usual(
              "Y7",
              "follower applies entries before its term is durable",
              CORE + "State.java",
              "if (index > committedHereIndex && hardStateDurable()) {",
              "if (index > committedHereIndex) {"),
          usual(
              "Y8",
              "leader ignores the builds of learners when it raises the level",
              "engine/node/src/main/java/dev/balsa/node/driver/OpenUpgrades.java",
              "List<Long> members = configuration.members();",
              "List<Long> members = configuration.voters();"),
          usual(
              "Y9",
              "snapshot received before its level is recorded",
              "engine/node/src/main/java/dev/balsa/node/snapshots/IncomingSnapshots.java",
              "log.recordedLevel().raiseLevel(chunk.meta().configuration().level());",
              ""));

  private MutantsOfStories() {}
}
