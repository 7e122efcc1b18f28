package dev.balsa.simulator.stories;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.simulator.Moving;
import dev.balsa.simulator.Returning;
import org.junit.jupiter.api.Test;

/** Scenarios in which members lose their data and rejoin automatically (docs/server/repair.md). */
class RejoinStoriesTest {
  /**
   * The approximate time that a leader waits for a change before it accepts another join request.
   */
  private static final double CHANGE_TIMEOUTS = 140;

  /** Known bug: a wiped member continued under its old ID, and acknowledged writes were lost. */
  @Test
  void b24WipedMemberRejoinsUnderNewIdAndVotes() {
    Returning.play(
        3,
        s -> {
          long leader = Moving.leader(s);
          long wiped = s.others(leader).getFirst();
          long third = s.others(leader, wiped).getFirst();
          s.kill(third);
          s.write(leader, "x", "on two of three");
          // The wiped member and the third would now form a majority that lacks the write.
          s.isolate(leader);
          Returning.wipe(s, wiped);
          s.start(third);
          s.run(20);
          assertThat(s.leads(wiped) || s.leads(third)).isFalse();
          s.join();
          Returning.awaitVote(s, wiped);
          assertThat(Returning.succeeds(s, wiped)).isTrue();
          assertThat(s.read(s.leader(), "x")).isEqualTo("on two of three");
          s.kill(third);
          s.write(s.leader(), "y", "by the successor's vote");
          s.start(third);
        });
  }

  @Test
  void corruptLogIsSetAsideAndReplicatedAgain() {
    Returning.play(
        3,
        s -> {
          long leader = Moving.leader(s);
          s.propose(leader, "x", 40);
          s.settle(s.others());
          long damaged = s.others(leader).getFirst();
          s.corrupt(damaged, "ZEROED_PAGE");
          s.kill(damaged);
          s.start(damaged);
          Returning.awaitVote(s, damaged);
          s.settle(s.others());
        });
  }

  /** Known bug: the first change never completed, and the next replacement matched no member. */
  @Test
  void memberWipedAgainWhileCatchingUpRejoins() {
    Returning.play(
        3,
        s -> {
          long leader = Moving.leader(s);
          long wiped = s.others(leader).getFirst();
          s.write(leader, "x", "1");
          Returning.wipe(s, wiped);
          s.await("the join request", () -> Returning.succeeds(s, wiped) && s.isUp(wiped));
          s.hangDisk(wiped, 30);
          s.await("the admission", () -> Moving.members(s, s.leader()).isStaging());
          s.run(5);
          long first = Returning.member(s, wiped);
          Returning.wipe(s, wiped);
          s.await("the second join request", () -> Returning.member(s, wiped) != first);
          s.run(CHANGE_TIMEOUTS);
          Returning.awaitVote(s, wiped);
          Configuration now = Moving.members(s, s.leader());
          assertThat(now.voters()).hasSize(3).doesNotContain(first);
        });
  }

  @Test
  void runningMemberIsNeverReplaced() {
    Returning.play(
        3,
        s -> {
          long leader = Moving.leader(s);
          Configuration before = Moving.members(s, leader);
          for (int i = 0; i < 20; i++) {
            s.others(leader).forEach(number -> Returning.knocksByMistake(s, number, leader));
            s.run(1);
          }
          assertThat(Returning.sentAway(s)).isEqualTo(40);
          assertThat(Moving.members(s, leader)).isEqualTo(before);
        });
  }

  /**
   * Known bug: the leader treated the rejections as late responses and never resent the entries.
   */
  @Test
  void detectsLostEntriesFromLeadersMatchIndex() {
    Returning.play(
        3,
        s -> {
          long leader = Moving.leader(s);
          long old = s.others(leader).getFirst();
          s.write(leader, "x", "before");
          s.settle(s.others());
          Returning.putBack(
              s,
              old,
              () -> {
                s.write(leader, "x", "after");
                s.settle(s.others());
              });
          s.await("the loss to be detected", () -> Returning.succeeds(s, old));
          Returning.awaitVote(s, old);
          assertThat(s.leader()).isEqualTo(leader);
          s.settle(s.others());
        });
  }

  /**
   * Known bug: the member voted for a lagging candidate, and entries that both lacked were lost.
   */
  @Test
  void voteAfterRollbackLosesNoCommittedEntry() {
    Returning.play(
        3,
        s -> {
          long leader = Moving.leader(s);
          long old = s.others(leader).getFirst();
          long behind = s.others(leader, old).getFirst();
          s.settle(s.others());
          s.hangDisk(behind, 20);
          Returning.putBack(s, old, () -> s.write(leader, "x", "on two of three"));
          s.await("the loss to be detected", () -> Returning.succeeds(s, old));
          s.cutPower(leader, behind);
          s.start(behind);
          s.run(20);
          assertThat(s.leads(behind) || s.leads(old)).isFalse();
          s.start(leader);
          assertThat(s.read(s.leader(), "x")).isEqualTo("on two of three");
        });
  }
}
