package dev.balsa.simulator.stories;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.simulator.MembershipSteps;
import dev.balsa.simulator.QuiescenceSteps;
import org.junit.jupiter.api.Test;

/** Scenarios in which idle groups quiesce and wake (decision 0013). */
class SleepStoriesTest {
  @Test
  void requestOnAnyMemberWakesQuiescedGroup() {
    QuiescenceSteps.play(
        3,
        s -> {
          long leader = MembershipSteps.leader(s);
          long term = s.term(leader);
          for (long member : s.others()) {
            QuiescenceSteps.awaitSleep(s);
            s.run(10);
            s.write(member, "x", "by " + member);
            assertThat(s.read(leader, "x")).isEqualTo("by " + member);
          }
          QuiescenceSteps.awaitSleep(s);
          assertThat(s.term(leader)).isEqualTo(term);
        });
  }

  /** There are no requests, so only the lost connection can wake the group. */
  @Test
  void quiescedGroupElectsNewLeaderAfterCrash() {
    QuiescenceSteps.play(
        3,
        s -> {
          long leader = MembershipSteps.leader(s);
          QuiescenceSteps.awaitSleep(s);
          s.kill(leader);
          s.await("another leader", () -> s.others(leader).stream().anyMatch(s::leads));
          s.start(leader);
        });
  }

  @Test
  void memberDownDuringQuiescenceCatchesUp() {
    QuiescenceSteps.play(
        3,
        s -> {
          long leader = MembershipSteps.leader(s);
          long away = s.others(leader).getFirst();
          s.kill(away);
          s.propose(leader, "x", 20);
          QuiescenceSteps.awaitSleep(s);
          s.start(away);
          s.settle(s.others());
          QuiescenceSteps.awaitSleep(s);
        });
  }
}
