package dev.balsa.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.FollowerStatus;
import dev.balsa.testing.Rounds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerLogTest {
  private static final long SECOND = 1_000_000_000;

  private final List<String> lines = new ArrayList<>();
  private final FollowerLog log = new FollowerLog(2, (level, line) -> lines.add(line));

  @Test
  void followerThatTrailsBusyLeaderIsNotLogged() {
    for (int second = 1; second < 100; second++) {
      long commitIndex = second * 1000L;
      log.check(new FollowerStatus(2, commitIndex - 900, false, 0), commitIndex, second * SECOND);
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void logsLagOnceAndLackOfProgressEveryMinute() throws Exception {
    Rounds.Round<List<String>> stall =
        round -> {
          long start = round * 200L * SECOND;
          log.silent();
          for (int second = 0; second <= 100; second++) {
            log.check(new FollowerStatus(2, 7, true, second * 1000L), 9, start + second * SECOND);
          }
          log.check(new FollowerStatus(2, 9, false, 0), 9, start + 101 * SECOND);
          log.check(new FollowerStatus(2, 9, false, 0), 9, start + 102 * SECOND);
          return Rounds.drain(lines);
        };
    assertThat(Rounds.repeat(log, stall))
        .containsExactly(
            "member 2 has fallen behind: it has entry 7 of 9",
            "member 2 has made no progress for 10 s: it has entry 7 of 9; its disk is full",
            "member 2 has made no progress for 70 s: it has entry 7 of 9; its disk is full",
            "member 2 has caught up");
  }

  @Test
  void limitsLinesOfRepeatedSnapshotTransfers() {
    for (int second = 0; second < 5; second++) {
      log.snapshotStarted(40, second * SECOND);
      log.snapshotEnded(40, second == 4, second * SECOND + SECOND / 2);
    }
    assertThat(lines)
        .containsExactly(
            "sending the snapshot of entry 40 to member 2",
            "stopped sending the snapshot of entry 40 to member 2 after 500 ms",
            "sent the snapshot of entry 40 to member 2 in 500 ms");
  }
}
