package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/**
 * Planted bugs that a story detects but seeds do not, because they need a situation that no seed
 * plans, such as disks that are all permanently slow, or only waste bandwidth.
 */
public final class MutantsOfStories {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";

  public static final List<Mutant> ALL =
      List.of(
          usual(
              "Y1",
              "a leader with a slow disk gives way although no other disk is faster",
              CORE + "Leader.java",
              "if (writeHangs() && followers.anyHasFasterDisk()) {",
              "if (writeHangs()) {"),
          usual(
              "Y2",
              "an election ends before the disks have written the votes",
              CORE + "Candidate.java",
              "freshDeadlineNanos() + disksNanos;",
              "freshDeadlineNanos();"),
          usual(
              "Y3",
              "a member takes entries that it acknowledged and lost for a gap",
              CORE + "Follower.java",
              "if (lacksAcknowledged(request)) {",
              "if (request.term() < 0) {"),
          usual(
              "Y4",
              "a lone voter votes for itself in spite of its promise",
              CORE + "Follower.java",
              "if (state.voteWithholding().isAgainst(state.id())) {",
              "if (state.term() < 0) {"),
          usual(
              "Y5",
              "each rejection of a message behind a lost one causes a resend",
              CORE + "Progress.java",
              "rejection.round() <= resumedRound",
              "rejection.round() < 0"),
          usual(
              "Y6",
              "snapshot chunks are sent again after a silence",
              "engine/node/src/main/java/dev/balsa/node/snapshots/SnapshotSending.java",
              "probeDue = unanswered() > 0;",
              "next = wanted.getFirst().from();"));

  private MutantsOfStories() {}
}
