package dev.balsa.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.MemberState;
import dev.balsa.core.RoleName;
import dev.balsa.node.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberLogTest {
  private final List<String> lines = new ArrayList<>();
  private long seconds = 100;
  private final MemberLog log =
      new MemberLog(
          3, 13, () -> seconds * 1_000_000_000, (level, line) -> lines.add(level + " " + line));

  @Test
  void logsLeaderChanges() {
    afterTurn(new Effect.RoleChanged(RoleName.FOLLOWER, 5), new Effect.LeaderChanged(5, 2));
    afterTurn(new Effect.Commit(7));
    afterTurn(new Effect.LeaderChanged(6, HardState.NONE));
    assertThat(lines)
        .containsExactly(
            "INFO member 3 has member 2 as leader in term 5",
            "INFO member 3 has no leader in term 6");
  }

  private void afterTurn(Effect... effects) {
    log.on(
        new NodeEvent.TurnEnded(
            0, MemberState.stopped(3, HardState.INITIAL, 0), List.of(), List.of(effects)));
  }

  @Test
  void logsFullDiskAsWarning() {
    log.on(new NodeEvent.DiskFull(true));
    log.on(new NodeEvent.DiskFull(false));
    assertThat(lines).hasSize(2).allMatch(line -> line.startsWith("WARNING the disk "));
  }

  @Test
  void logsAReplayEveryFiveSecondsUntilItEnds() {
    for (long index = 1; index <= 30; index++) {
      seconds++;
      Entry entry = new Entry(index, 1, EntryKind.COMMAND, Bytes.EMPTY);
      log.on(new NodeEvent.Applied(entry, Bytes.EMPTY));
    }
    assertThat(lines)
        .containsExactly(
            "INFO replaying the log: at entry 6 of 13",
            "INFO replaying the log: at entry 11 of 13");
  }
}
