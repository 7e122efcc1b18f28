package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.MemberState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests disk latency and the loss of unsynced writes. */
final class DelayedDiskTest {
  private static final long FAR_NANOS = Long.MAX_VALUE / 2;

  /**
   * Returns a simulated cluster whose leader has a stalled disk, one write in progress and one
   * queued.
   */
  private static QuietWorld twoWritesUnderWay(long seed) {
    QuietWorld quiet = new QuietWorld(seed);
    long leader = quiet.leader();
    quiet.world.hangDisk(leader, FAR_NANOS);
    quiet.propose(leader, "one");
    quiet.untilWritten(leader, "one");
    quiet.propose(leader, "two");
    quiet.untilWritten(leader, "two");
    assertThat(QuietWorld.commands(quiet.world.durableLog(leader))).isEmpty();
    return quiet;
  }

  private static long leading(QuietWorld quiet) {
    return quiet.seen(WorldEvent.DiskHung.class).getFirst().member();
  }

  @Test
  void killCompletesWriteInProgress() {
    QuietWorld quiet = twoWritesUnderWay(1);
    long leader = leading(quiet);
    quiet.world.kill(leader);
    assertThat(QuietWorld.commands(quiet.world.durableLog(leader))).containsExactly("one");
    quiet.until(() -> !quiet.seen(WorldEvent.Stopped.class).isEmpty());
    assertThat(quiet.seen(WorldEvent.Stopped.class))
        .containsExactly(new WorldEvent.Stopped(leader, 1));
    assertThat(quiet.world.marks()).containsEntry(World.WRITES_LOST, 1);
  }

  @Test
  void powerFailureKeepsPrefixOfWriteInProgress() {
    Set<String> outcomes = new TreeSet<>();
    for (long seed = 1; seed <= 30; seed++) {
      QuietWorld quiet = twoWritesUnderWay(seed);
      long leader = leading(quiet);
      quiet.world.powerOff(leader);
      outcomes.add(String.join(" ", QuietWorld.commands(quiet.world.durableLog(leader))));
    }
    assertThat(outcomes).containsExactly("", "one");
  }

  @Test
  void lostEntriesAreRecoveredFromPeers() {
    QuietWorld quiet = twoWritesUnderWay(2);
    long leader = leading(quiet);
    long other = leader % 3 + 1;
    quiet.until(() -> QuietWorld.commands(quiet.world.durableLog(other)).contains("two"));
    quiet.world.powerOff(leader);
    assertThat(QuietWorld.commands(quiet.world.durableLog(leader))).doesNotContain("two");
    quiet.world.start(leader);
    quiet.until(quiet.world::isSettled);
    for (MemberState member : quiet.world.members()) {
      assertThat(QuietWorld.commands(quiet.world.durableLog(member.id())))
          .isEqualTo(List.of("one", "two"));
    }
  }
}
