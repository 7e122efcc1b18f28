package dev.balsa.core.paper;

import static dev.balsa.core.OneServer.append;
import static dev.balsa.core.OneServer.entry;
import static dev.balsa.core.OneServer.ok;
import static dev.balsa.core.OneServer.rejected;
import static dev.balsa.core.OneServer.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Configuration;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.OneServer;
import dev.balsa.core.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/** §7, log compaction. */
class Section7Test {
  private static final Configuration THREE = new Configuration(List.of(1L, 2L, 3L));

  private static SnapshotMeta meta(long index, long term) {
    return new SnapshotMeta(index, term, THREE);
  }

  /** Returns a leader in term 2 with entries 1 to 5 committed, and only the last one in its log. */
  private static OneServer compacted() {
    OneServer server = OneServer.of(3, 1, 1, 1, 1).leader();
    server.persisted();
    server.receive(ok(2, 2, 1, 4, 5));
    assertThat(server.on(new Event.SnapshotTaken(meta(5, 2), 4, false)))
        .containsExactly("noted log discarded up to a snapshot", "persist 3 start=4/1");
    return server;
  }

  @Test
  void section7_snapshotIncludesOnlyCommittedEntries() {
    OneServer server = OneServer.of(3, 1, 1, 1);
    assertThatThrownBy(() -> server.on(new Event.SnapshotTaken(meta(3, 1), 3, false)))
        .hasMessage("a snapshot must include only committed entries");
  }

  @Test
  void section7_logRetainsTermOfLastDiscardedEntry() {
    OneServer server = compacted();
    server.receive(ok(3, 2, 1, 4, 4));
    server.wait(60).receive(ok(2, 2, 1, 4, 5));
    server.elapse(60);
    assertThat(server.receive(OneServer.rejected(3, 2, 3, 5, 4, 1)))
        .contains("send AppendEntries 1->3 term=2 prev=4/1 commit=5 round=3");
  }

  @Test
  void section7_retainsEntriesAfterDiscardIndex() {
    OneServer server = OneServer.of(3, 1, 1, 1, 1).leader();
    server.persisted();
    server.receive(ok(2, 2, 1, 4, 5));
    assertThat(server.on(new Event.SnapshotTaken(meta(5, 2), 0, false))).isEmpty();
    assertThat(server.raft().lastIndex()).isEqualTo(5);
  }

  @Test
  void section7_leaderSendsSnapshotWhenNextEntryIsDiscarded() {
    OneServer server = compacted();
    assertThat(server.receive(rejected(3, 2, 1, 4, 2, 1)))
        .containsExactly(
            "noted follower needs discarded entries, snapshot sent",
            "send-snapshot to=3 5/2 voters=[1, 2, 3]");
  }

  @Test
  void section7_sendsOnlyHeartbeatsWhileSnapshotIsInFlight() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    assertThat(server.elapse(20))
        .containsExactly(
            "send AppendEntries 1->2 term=2 prev=5/2 commit=5 round=2",
            "send AppendEntries 1->3 term=2 prev=0/0 commit=5 round=2");
    assertThat(server.receive(ok(3, 2, 2, 0, 0))).isEmpty();
    assertThat(server.propose(1, "x"))
        .containsExactly(
            "proposed #1 at=6/2",
            "persist 4 [6/2 x]",
            "send AppendEntries 1->2 term=2 prev=5/2 [6/2 x] commit=5 round=2");
  }

  @Test
  void section7_resumesEntriesAfterSnapshot() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    server.propose(1, "x");
    assertThat(server.receive(ok(3, 2, 1, 0, 5)))
        .contains("send AppendEntries 1->3 term=2 prev=5/2 [6/2 x] commit=5 round=1");
  }

  @Test
  void section7_resumesWhenOnlyTransportConfirmsSnapshot() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    assertThat(server.on(new Event.SnapshotSent(3, 5, true)))
        .containsExactly("send AppendEntries 1->3 term=2 prev=5/2 commit=5 round=1");
  }

  @Test
  void b41_retriesLostSnapshotOncePerRound() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    assertThat(server.on(new Event.SnapshotSent(3, 5, false)))
        .containsExactly(
            "noted snapshot did not arrive, follower probed again",
            "send AppendEntries 1->3 term=2 prev=0/0 commit=5 round=1");
    assertThat(server.receive(ok(3, 2, 1, 0, 0))).isEmpty();
    assertThat(server.elapse(20)).contains("send-snapshot to=3 5/2 voters=[1, 2, 3]");
  }

  @Test
  void section7_followerThatIsOvertakenAgainNeedNotWaitForARound() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    server.on(new Event.SnapshotSent(3, 5, true));
    server.propose(1, "x");
    server.persisted();
    server.receive(ok(2, 2, 1, 5, 6));
    server.on(new Event.SnapshotTaken(meta(6, 2), 6, true));
    assertThat(server.receive(ok(3, 2, 1, 5, 5)))
        .contains("send-snapshot to=3 6/2 voters=[1, 2, 3]");
  }

  @Test
  void section7_retainsEntriesAfterInFlightSnapshot() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    server.propose(1, "x");
    server.persisted();
    server.receive(ok(2, 2, 1, 5, 6));
    assertThat(server.on(new Event.SnapshotTaken(meta(6, 2), 6, true)))
        .containsExactly("noted log discarded up to a snapshot", "persist 5 start=5/2");
  }

  /** Returns a leader that has committed entry 30 while it sent snapshot 5 to server 3. */
  private static OneServer withBacklog() {
    OneServer server = compacted();
    server.receive(rejected(3, 2, 1, 4, 2, 1));
    for (int id = 1; id <= 25; id++) {
      server.propose(id, "x");
    }
    server.persisted();
    server.receive(ok(2, 2, 1, 5, 30));
    return server;
  }

  /** Reports a snapshot that retains its last entry, and returns the effects. */
  private static String snapshot(OneServer server, long index) {
    return server.on(new Event.SnapshotTaken(meta(index, 2), index - 1, false)).toString();
  }

  @Test
  void section7_retainsEntriesUntilFollowerHasCaughtUpAfterSnapshot() {
    OneServer server = withBacklog();
    server.on(new Event.SnapshotSent(3, 5, true));
    assertThat(snapshot(server, 10)).contains("start=5/2");
    server.receive(ok(3, 2, 1, 5, 8));
    assertThat(snapshot(server, 14)).contains("start=8/2");
    server.receive(ok(3, 2, 1, 8, 18));
    assertThat(snapshot(server, 18)).contains("start=17/2");
    assertThat(snapshot(server, 22)).contains("start=21/2");
  }

  @Test
  void section7_discardsBacklogThatHasDoubled() {
    OneServer server = withBacklog();
    server.receive(ok(3, 2, 1, 0, 5));
    assertThat(snapshot(server, 10)).contains("start=5/2");
    assertThat(snapshot(server, 15)).doesNotContain("start=");
    assertThat(snapshot(server, 16)).contains("start=15/2");
  }

  @Test
  void section7_discardsBacklogOnlyIfSpaceIsNeeded() {
    OneServer server = withBacklog();
    server.on(new Event.SnapshotSent(3, 5, true));
    assertThat(snapshot(server, 10)).contains("start=5/2");
    assertThat(server.on(new Event.SnapshotTaken(meta(10, 2), 10, false))).isEmpty();
    assertThat(server.on(new Event.SnapshotTaken(meta(10, 2), 10, true)))
        .anyMatch(effect -> effect.endsWith("start=10/2"));
  }

  @Test
  void section7_discardsBacklogOfFollowerWithFullDisk() {
    OneServer server = withBacklog();
    server.on(new Event.SnapshotSent(3, 5, true));
    server.receive(
        new Message.AppendEntriesResponse(
            3, 1, 2, 1, true, 5, 5, 0, 0, /* diskFull= */ true, 1, 0));
    assertThat(snapshot(server, 10)).contains("start=9/2");
  }

  @Test
  void section7_discardsBacklogOfUnresponsiveFollower() {
    OneServer server = withBacklog();
    server.on(new Event.SnapshotSent(3, 5, true));
    server.wait(60).receive(ok(2, 2, 1, 30, 30));
    assertThat(snapshot(server, 10)).contains("start=5/2");
    server.wait(60).receive(ok(2, 2, 1, 30, 30));
    assertThat(snapshot(server, 11)).contains("start=10/2");
  }

  @Test
  void section7_discardsBacklogOfLostSnapshot() {
    OneServer server = withBacklog();
    server.on(new Event.SnapshotSent(3, 5, false));
    assertThat(snapshot(server, 10)).contains("start=9/2");
  }

  @Test
  void section7_snapshotReplacesShorterLog() {
    OneServer server = OneServer.of(3, 1, 1);
    server.receive(append(2, 3, 0, 0, 0, 1));
    server.persisted();
    assertThat(server.on(new Event.SnapshotReceived(meta(9, 3))))
        .containsExactly(
            "noted snapshot replaced the log",
            "persist 2 start=9/3",
            "send AppendEntriesResponse 1->2 term=3 ok match=9 prev=0 round=1",
            "restore 9/3 voters=[1, 2, 3]");
    assertThat(server.raft().lastIndex()).isEqualTo(9);
    assertThat(server.raft().lastTerm()).isEqualTo(3);
    assertThat(server.raft().commitIndex()).isEqualTo(9);
  }

  @Test
  void b37_snapshotReplacesConflictingLog() {
    OneServer server = OneServer.of(3, 1, 2, 2, 2);
    server.receive(append(2, 3, 0, 0, 0, 1));
    assertThat(server.on(new Event.SnapshotReceived(meta(3, 3)))).contains("persist 2 start=3/3");
    assertThat(server.raft().lastIndex()).isEqualTo(3);
    assertThat(server.receive(append(2, 3, 3, 3, 4, 1, entry(4, 3))))
        .contains(
            "persist 3 [4/3 e4.3] then AppendEntriesResponse 1->2 term=3 ok match=4 prev=3"
                + " round=1");
  }

  @Test
  void section7_retainsEntriesAfterMatchingSnapshot() {
    OneServer server = OneServer.of(3, 1, 1, 1, 1);
    server.receive(append(2, 1, 0, 0, 0, 1));
    assertThat(server.on(new Event.SnapshotReceived(meta(3, 1))))
        .containsExactly(
            "noted snapshot matches the log, log retained",
            "send AppendEntriesResponse 1->2 term=1 ok match=3 prev=0 round=1",
            "commit 3");
    assertThat(server.raft().lastIndex()).isEqualTo(4);
  }

  @Test
  void b38_ignoresOlderSnapshot() {
    OneServer server = OneServer.of(3, 1, 1, 1);
    server.receive(append(2, 1, 3, 1, 3, 1));
    assertThat(server.on(new Event.SnapshotReceived(meta(2, 1))))
        .containsExactly("noted snapshot of committed entries ignored");
  }

  @Test
  void b14_appendBelowLogStartIsNotConflict() {
    OneServer server = compacted();
    server.receive(append(3, 3, 1, 1, 0, 1, entry(2, 1), entry(3, 1)));
    assertThat(server.raft().lastIndex()).isEqualTo(5);
    assertThat(server.receive(append(3, 3, 3, 1, 5, 1, entry(4, 1), entry(5, 2), entry(6, 3))))
        .anyMatch(line -> line.startsWith("persist 5 [6/3 e6.3]"));
    assertThat(server.raft().lastIndex()).isEqualTo(6);
  }

  @Test
  void b17_prevLogIndexExactlyAtTheSnapshotIsChecked() {
    OneServer server = OneServer.fromSnapshot(meta(7, 2), 3);
    assertThat(server.receive(append(2, 3, 7, 1, 0, 1, entry(8, 3))))
        .contains("noted append rejected, the previous entry has a different term");
    assertThat(server.receive(append(3, 4, 7, 2, 0, 1, entry(8, 4))))
        .anyMatch(line -> line.contains("[8/4 e8.4] then AppendEntriesResponse 1->3 term=4 ok"));
  }

  @Test
  void section7_votesUsingLastIncludedIndexAndTerm() {
    OneServer server = OneServer.of(3);
    server.receive(append(2, 3, 0, 0, 0, 1));
    server.on(new Event.SnapshotReceived(meta(9, 3)));
    server.persisted();
    server.wait(100);
    assertThat(server.receive(vote(3, 4, 8, 3)))
        .contains("noted vote rejected, the candidate's log is behind");
  }

  @Test
  void b28_restartRestoresIndexesFromSnapshot() {
    OneServer server = OneServer.fromSnapshot(meta(7, 2), 3);
    assertThat(server.raft().commitIndex()).isEqualTo(7);
    assertThat(server.raft().lastIndex()).isEqualTo(7);
    assertThat(server.raft().lastTerm()).isEqualTo(2);
    assertThat(server.receive(append(2, 3, 7, 2, 8, 1, entry(8, 3))))
        .anyMatch(line -> line.startsWith("persist 1 term=3 vote=none [8/3 e8.3]"));
  }

  @Test
  void section7_snapshotFromHigherTermAdvancesTerm() {
    OneServer server = OneServer.of(3, 1, 1).settled();
    assertThat(server.on(new Event.SnapshotReceived(meta(9, 8))))
        .contains("persist 3 term=8 vote=none start=9/8", "role follower term=8");
    assertThat(server.raft().term()).isEqualTo(8);
  }
}
