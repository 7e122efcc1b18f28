package dev.balsa.core;

import static dev.balsa.core.OneServer.append;
import static dev.balsa.core.OneServer.entry;
import static dev.balsa.core.OneServer.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a leader applies entries that are not on its own disk (dissertation §10.2.1). */
class UnsyncedCommitTest {
  private static final Settings SETTINGS = OneServer.SETTINGS.withUnsyncedBytes(1000);

  private final OneServer leader = OneServer.with(SETTINGS, 3).settled();

  private List<String> followersStore(long index) {
    return leader.receive(ok(2, 1, 1, 1, index), ok(3, 1, 1, 1, index));
  }

  @Test
  void leaderAppliesWhatAMajorityOfOthersHas() {
    leader.propose(1, "x");
    assertThat(leader.receive(ok(2, 1, 1, 1, 2))).doesNotContain("commit 2");
    assertThat(leader.receive(ok(3, 1, 1, 1, 2))).contains("commit 2");
    assertThat(leader.raft().durableIndex()).isEqualTo(1);
    assertThat(leader.persisted()).isEmpty();
  }

  @Test
  void leaderWaitsAboveTheLimit() {
    leader.propose(1, "x".repeat(600));
    assertThat(followersStore(2)).contains("commit 2");
    leader.propose(2, "y".repeat(600));
    assertThat(followersStore(3)).containsExactly("noted " + RarePath.LEADER_WAITS_FOR_DISK.text());
    assertThat(leader.on()).isEmpty();
    assertThat(leader.on(new Event.Persisted(3))).containsExactly("commit 3");
  }

  @Test
  void leaderWithAFullDiskWaits() {
    leader.propose(1, "x");
    leader.propose(2, "y");
    leader.on(new Event.DiskFull(0));
    assertThat(followersStore(2)).doesNotContain("commit 2");
    assertThat(leader.raft().role()).isEqualTo(RoleName.LEADER);
  }

  @Test
  void configurationWaitsForTheDisk() {
    leader.change(1, List.of(1L, 2L, 3L), List.of(4L));
    assertThat(followersStore(2)).doesNotContain("commit 2");
    assertThat(leader.raft().status().configurationIsCommitted()).isFalse();
    assertThat(leader.persisted()).contains("commit 2");
  }

  @Test
  void logIsCompactedOnlyUpToTheDurableIndex() {
    leader.propose(1, "x");
    followersStore(2);
    SnapshotMeta fetched = new SnapshotMeta(2, 1, leader.raft().configuration());
    assertThat(leader.on(new Event.SnapshotTaken(fetched, 2, false)))
        .anyMatch(line -> line.startsWith("persist") && line.contains("1/1"));
  }

  @Test
  void formerLeaderKeepsItsCommitAndWaitsForItsDiskAgain() {
    leader.propose(1, "x");
    followersStore(2);
    leader.propose(2, "lost");
    leader.receive(append(2, 2, 2, 1, 3, 1, entry(3, 2)));
    assertThat(leader.raft().commitIndex()).isEqualTo(2);
    assertThat(leader.persisted()).contains("commit 3");
  }

  @Test
  void defaultLimitShrinksWithTheCache() {
    assertThat(Settings.DEFAULT.unsyncedBytesMax()).isEqualTo(8 << 20);
    assertThat(Settings.DEFAULT.limitedTo(4 << 20, 2 << 20).unsyncedBytesMax()).isEqualTo(2 << 20);
  }
}
