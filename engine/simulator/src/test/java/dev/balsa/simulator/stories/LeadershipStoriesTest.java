package dev.balsa.simulator.stories;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.Consistency;
import dev.balsa.node.RequestException;
import dev.balsa.simulator.LeadershipSteps;
import dev.balsa.simulator.Scenario;
import dev.balsa.testing.FaultsTest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Scenarios for leadership transfers and for reads that depend on the leader. */
@FaultsTest
class LeadershipStoriesTest {
  /** Known bug: leader stickiness or the pre-vote prevented the transfer. */
  @Test
  void healthyTransferSucceedsImmediately() {
    Scenario.play(
        5,
        s -> {
          for (int i = 0; i < 6; i++) {
            long old = s.leader();
            long next = s.others(old).getFirst();
            s.propose(old, "x", 20);
            CompletableFuture<String> over = LeadershipSteps.transfer(s, old, next);
            s.awaitCompletion(over);
            assertThat(over.join()).isEqualTo("" + next);
            assertThat(s.leader()).isEqualTo(next);
          }
        });
  }

  /** Known bug: after a transfer to a dead member, the leader rejected proposals indefinitely. */
  @Test
  void transferToDeadMemberTimesOutAndLeaderContinues() {
    Scenario.play(
        3,
        s -> {
          long leader = s.leader();
          long dead = s.others(leader).getFirst();
          s.kill(dead);
          CompletableFuture<String> over = LeadershipSteps.transfer(s, leader, dead);
          CompletableFuture<String> held = s.put(leader, "x", "held");
          assertThat(s.failure(over)).isInstanceOf(RequestException.Unknown.class);
          s.awaitCompletion(held);
          assertThat(held.join()).isEqualTo("held");
          assertThat(s.leader()).isEqualTo(leader);
          s.run(2);
          assertThat(s.failure(LeadershipSteps.transfer(s, leader, dead)))
              .isInstanceOf(RequestException.NotDone.class)
              .hasMessageContaining("has been unresponsive");
          s.start(dead);
        });
  }

  /** Known bug: a member that took part in a transfer no longer counted toward the quorum. */
  @Test
  void allMembersCountAfterTransfer() {
    Scenario.play(
        3,
        s -> {
          long old = s.leader();
          long next = s.others(old).getFirst();
          long third = s.others(old, next).getFirst();
          s.awaitCompletion(LeadershipSteps.transfer(s, old, next));
          s.kill(third);
          s.write(next, "x", "two left");
          s.start(third);
          s.settle(s.others());
          s.kill(next);
          s.write(s.leader(), "x", "the others");
          s.start(next);
        });
  }

  /** Known bug: proposals were lost during a leadership transfer. */
  @Test
  void proposalsWaitForTheNextLeader() {
    Scenario.play(
        3,
        s -> {
          long old = s.leader();
          long next = s.others(old).getFirst();
          CompletableFuture<String> over = LeadershipSteps.transfer(s, old, next);
          CompletableFuture<String> held = s.put(old, "x", "held");
          CompletableFuture<String> passedOn = s.put(s.others(old, next).getFirst(), "y", "too");
          s.awaitCompletion(over);
          s.awaitCompletion(held);
          s.awaitCompletion(passedOn);
          assertThat(held.join() + passedOn.join()).isEqualTo("heldtoo");
        });
  }

  /** Known bug: every read waited for one lagging or distant follower. */
  @Test
  void oneSlowFollowerDoesNotSlowReads() {
    Scenario.play(
        3,
        s -> {
          long leader = s.leader();
          long slow = s.others(leader).getFirst();
          long quick = s.others(leader, slow).getFirst();
          s.write(leader, "x", "1");
          s.holdUp(leader, slow, 20);
          s.hangDisk(slow, 20);
          for (long member : new long[] {leader, quick}) {
            for (int i = 0; i < 10; i++) {
              CompletableFuture<String> read = s.get(member, "x");
              s.run(0.3);
              assertThat(read).isCompletedWithValue("1");
            }
          }
        });
  }

  /** Known bug: an isolated member kept reporting its state as fresh. */
  @Test
  void boundedReadFailsInsteadOfExceedingBound() {
    Scenario.play(
        3,
        s -> {
          long leader = s.leader();
          long cut = s.others(leader).getFirst();
          s.write(leader, "x", "old");
          assertThat(s.read(cut, "x")).isEqualTo("old");
          s.isolate(cut);
          s.write(leader, "x", "new");
          assertThat(LeadershipSteps.read(s, cut, Consistency.bounded(60_000), "x"))
              .isEqualTo("old");
          assertThat(LeadershipSteps.read(s, cut, Consistency.LOCAL, "x")).isEqualTo("old");
          assertThat(s.failure(LeadershipSteps.get(s, cut, Consistency.bounded(1), "x")))
              .isInstanceOf(RequestException.NotDone.class);
          s.join();
          assertThat(LeadershipSteps.read(s, cut, Consistency.bounded(1), "x")).isEqualTo("new");
        });
  }
}
