package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.core.Effect;
import dev.balsa.core.MemberState;
import dev.balsa.core.Message;
import dev.balsa.core.Settings;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests stepping a simulation, sending requests, and injecting and repairing faults. */
final class WorldTest {
  @Test
  void electsLeaderAndCommitsWithoutFaults() {
    QuietWorld quiet = new QuietWorld(1);
    long leader = quiet.leader();
    quiet.propose(leader, "hello");
    quiet.until(() -> QuietWorld.commands(quiet.world.committed()).contains("hello"));
    assertThat(quiet.seen(WorldEvent.Started.class)).hasSize(3);
    assertThat(quiet.seen(WorldEvent.Synced.class)).isNotEmpty();
    assertThat(quiet.seen(WorldEvent.Sent.class)).isNotEmpty();
    assertThat(quiet.world.marks()).containsEntry(World.ELECTED, 1);
  }

  @Test
  void turnsContainResponses() {
    QuietWorld quiet = new QuietWorld(2);
    long request = quiet.world.read(quiet.leader());
    quiet.until(() ->
        quiet.seen(WorldEvent.Turned.class).stream()
            .flatMap(turned -> turned.effects().stream())
            .anyMatch(effect -> effect instanceof Effect.ReadReady ready && ready.id() == request));
  }

  @Test
  void stoppedMemberLosesMessagesAndRestartsFromDisk() {
    QuietWorld quiet = new QuietWorld(3);
    long leader = quiet.leader();
    quiet.world.kill(leader);
    assertThat(quiet.world.members().get((int) leader - 1).running()).isFalse();
    assertThat(quiet.leaderOtherThan(leader)).isNotEqualTo(leader);
    assertThat(quiet.seen(WorldEvent.Lost.class))
        .extracting(WorldEvent.Lost::reason)
        .contains(WorldEvent.Loss.RECEIVER_DOWN);
    quiet.world.start(leader);
    quiet.until(quiet.world::isSettled);
    assertThat(quiet.seen(WorldEvent.Started.class).getLast().term()).isPositive();
  }

  @Test
  void cutLinkLosesMessagesUntilHealed() {
    QuietWorld quiet = new QuietWorld(4);
    long leader = quiet.leader();
    for (long other = 1; other <= 3; other++) {
      quiet.world.cut(leader, other);
      quiet.world.cut(other, leader);
    }
    assertThat(quiet.leaderOtherThan(leader)).isNotEqualTo(leader);
    assertThat(quiet.seen(WorldEvent.Lost.class))
        .extracting(WorldEvent.Lost::reason)
        .containsOnly(WorldEvent.Loss.CUT);
    quiet.world.heal();
    quiet.until(quiet.world::isSettled);
  }

  @Test
  void pausedMemberTakesNoTurn() {
    QuietWorld quiet = new QuietWorld(5);
    long leader = quiet.leader();
    long untilNanos = quiet.world.nowNanos() + 3_000 * QuietWorld.MILLI_NANOS;
    quiet.world.pause(leader, untilNanos);
    quiet.seen.clear();
    quiet.untilNanos(untilNanos - 500 * QuietWorld.MILLI_NANOS);
    assertThat(quiet.seen(WorldEvent.Turned.class))
        .extracting(WorldEvent.Turned::member)
        .isNotEmpty()
        .doesNotContain(leader);
    quiet.until(quiet.world::isSettled);
  }

  @Test
  void withoutHintsLeaderBacksUpOneEntryPerRejection() {
    assertThat(rejectionsUntilEqual(false)).isLessThanOrEqualTo(2);
    assertThat(rejectionsUntilEqual(true)).isGreaterThanOrEqualTo(6);
  }

  /**
   * Returns the number of rejections needed to repair a former leader's six uncommitted entries.
   */
  private static long rejectionsUntilEqual(boolean withheld) {
    QuietWorld quiet = new QuietWorld(10);
    long old = quiet.leader();
    for (long other = 1; other <= 3; other++) {
      quiet.world.cut(old, other);
      quiet.world.cut(other, old);
    }
    for (int i = 0; i < 6; i++) {
      quiet.propose(old, "lost " + i);
    }
    long second = quiet.leaderOtherThan(old);
    for (int i = 0; i < 6; i++) {
      quiet.propose(second, "kept " + i);
    }
    quiet.until(() -> quiet.world.committed().size() >= 7);
    if (withheld) {
      quiet.world.withholdHints();
    }
    // Force a new leader, which must find the point at which the logs match.
    quiet.world.kill(second);
    quiet.world.start(second);
    quiet.world.heal();
    quiet.seen.clear();
    quiet.until(quiet.world::isSettled);
    return quiet.seen(WorldEvent.Sent.class).stream()
        .filter(sent ->
            sent.message() instanceof Message.AppendEntriesResponse response && !response.success())
        .count();
  }

  @Test
  void joiningMachineCatchesUpAndBecomesVoter() {
    QuietWorld quiet = new QuietWorld(11);
    long leader = quiet.leader();
    quiet.propose(leader, "one");
    long fourth = quiet.world.join();
    quiet.world.change(leader, List.of(1L, 2L, 3L, fourth));
    quiet.until(() -> quiet.world.members().getLast().commitIndex() > 1);
    quiet.until(quiet.world::isSettled);
    assertThat(QuietWorld.commands(quiet.world.durableLog(fourth))).contains("one");

    quiet.world.change(leader, Stream.of(1L, 2L, 3L, fourth).filter(id -> id != leader).toList());
    long second = quiet.leaderOtherThan(leader);
    quiet.until(quiet.world::isSettled);
    quiet.world.kill(leader);
    quiet.propose(second, "two");
    quiet.until(() -> QuietWorld.commands(quiet.world.committed()).contains("two"));
  }

  @Test
  void transfersLeadership() {
    QuietWorld quiet = new QuietWorld(12);
    long old = quiet.leader();
    long next = old % 3 + 1;
    quiet.world.transfer(old, next);
    assertThat(quiet.leaderOtherThan(old)).isEqualTo(next);
  }

  @Test
  void laggingMemberReceivesSnapshot() {
    for (long seed = 0; seed < 20; seed++) {
      QuietWorld quiet = new QuietWorld(seed);
      long leader = quiet.leader();
      long late = leader % 3 + 1;
      quiet.world.kill(late);
      quiet.propose(leader, "one");
      quiet.propose(leader, "two");
      quiet.until(() -> QuietWorld.commands(quiet.world.committed()).contains("two"));
      for (MemberState member : quiet.world.members()) {
        quiet.world.snapshot(member.id());
      }
      quiet.until(() -> quiet.world.logStart(leader).index() > 0);
      quiet.world.start(late);
      quiet.until(quiet.world::isSettled);
      assertThat(quiet.seen(WorldEvent.SnapshotSent.class)).isNotEmpty();
      quiet.until(() -> quiet.world.logStart(late).equals(quiet.world.logStart(leader)));
      assertThat(QuietWorld.commands(quiet.world.durableLog(late))).containsExactly("one", "two");

      // The snapshot survives a power failure, and the log continues from it.
      quiet.world.powerOff(late);
      quiet.world.powerOff(leader);
      quiet.world.start(late);
      quiet.world.start(leader);
      quiet.propose(quiet.leader(), "three");
      quiet.until(() -> QuietWorld.commands(quiet.world.committed()).contains("three"));
      quiet.until(quiet.world::isSettled);
    }
  }

  @Test
  void messagesAreLostAndDuplicatedAccordingToPlan() {
    Plan calm = QuietWorld.plan(6);
    Plan rough =
        new Plan(
            calm.seed(),
            calm.members(),
            calm.settings(),
            new Plan.Links(100, 5_000, 200, 200),
            calm.disks(),
            calm.load(),
            calm.faults());
    World world = new World(rough);
    int lost = 0;
    int sent = 0;
    int arrived = 0;
    while (world.nowNanos() < 20_000 * QuietWorld.MILLI_NANOS) {
      for (WorldEvent worldEvent : world.step()) {
        lost += worldEvent instanceof WorldEvent.Lost ? 1 : 0;
        sent += worldEvent instanceof WorldEvent.Sent ? 1 : 0;
        arrived += worldEvent instanceof WorldEvent.Turned turned ? turned.events().size() : 0;
      }
    }
    assertThat(lost).isBetween(sent / 8, sent / 4);
    assertThat(arrived).isGreaterThan(sent * 9 / 10);
  }

  @Test
  void describesEveryKindOfEvent() {
    QuietWorld quiet = new QuietWorld(7);
    long leader = quiet.leader();
    quiet.world.hangDisk(leader, 0);
    quiet.world.pause(leader, 0);
    quiet.world.cut(1, 2);
    quiet.world.heal();
    quiet.world.kill(leader);
    quiet.untilNanos(quiet.world.nowNanos() + 100 * QuietWorld.MILLI_NANOS);
    List<String> texts = quiet.seen.stream().map(WorldEvent::text).toList();
    assertThat(texts)
        .contains(
            leader + " disk hangs until=0",
            leader + " paused until=0",
            "cut 1->2",
            "healed",
            leader + " stopped lost=0",
            "1 started term=0 vote=0 last=0")
        .anyMatch(text -> text.startsWith("sent PreVote "))
        .anyMatch(text -> text.startsWith("lost ") && text.endsWith(", the receiver is down"))
        .anyMatch(text -> text.startsWith(leader + " synced "))
        .anyMatch(text -> text.contains(" turns\n  < received "))
        .anyMatch(text -> text.contains(" ticks\n  > "));
  }

  @Test
  void rejectsUnknownMember() {
    World world = new World(QuietWorld.plan(8));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> world.kill(4))
        .withMessage("member is 4; it must be from 1 to 3");
    assertThatIllegalArgumentException().isThrownBy(() -> world.cut(0, 1));
  }

  @Test
  void rejectsInvalidPlan() {
    Plan plan = QuietWorld.plan(9);
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new Plan(
                1, 10, Settings.DEFAULT, plan.links(), plan.disks(), plan.load(), plan.faults()))
        .withMessage("members is 10; it must be from 1 to 9");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Plan.Links(10, 5, 0, 0))
        .withMessageStartingWith("delayMicrosMin is 10");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Plan.Links(1, 5, 1001, 0))
        .withMessageStartingWith("lostPerMille is 1001");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Plan.Disks(1, 10_000_001))
        .withMessageStartingWith("syncMicrosMax is 10000001");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Plan.Load(1, 101, 24))
        .withMessageStartingWith("commandsMax is 101");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Plan.FaultSchedule(60_001, 0, 0))
        .withMessageStartingWith("pauseMillisMax is 60001");
  }

  @Test
  void mainRequiresTwoArguments() {
    assertThatIllegalArgumentException().isThrownBy(() -> Digests.main(new String[] {"1"}));
  }
}
