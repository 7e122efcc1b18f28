package dev.balsa.core;

import static dev.balsa.core.OneServer.append;
import static dev.balsa.core.OneServer.entry;
import static dev.balsa.core.OneServer.ok;
import static dev.balsa.core.OneServer.rejected;
import static dev.balsa.core.OneServer.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests replication: limits, flow control, message loss, slow disks and entries that are no longer
 * in memory.
 */
class ReplicationTest {
  private static final String X600 = "x".repeat(600);

  @Test
  void rejectsOversizedCommand() {
    OneServer server = OneServer.of(3).settled();
    assertThat(server.propose(1, "x".repeat(1000))).contains("proposed #1 at=2/1");
    assertThat(server.propose(2, "ok", "x".repeat(1001)))
        .containsExactly("refused #2 too-large leader=1");
    assertThat(server.raft().lastIndex()).isEqualTo(2);
  }

  @Test
  void rejectsProposalLargerThanUncommittedLimit() {
    OneServer server = OneServer.of(3).settled();
    assertThat(server.propose(1, X600, X600, X600, X600, X600))
        .containsExactly("refused #1 too-large leader=1");
  }

  @Test
  void uncommittedEntriesAreBounded() {
    OneServer server = OneServer.of(3).settled();
    for (int i = 1; i <= 4; i++) {
      assertThat(server.propose(i, X600)).contains("proposed #" + i + " at=" + (i + 1) + "/1");
    }
    assertThat(server.propose(5, X600)).containsExactly("refused #5 overloaded leader=1");
    server.persisted();
    server.receive(ok(2, 1, 1, 1, 2));
    assertThat(server.propose(6, X600)).contains("proposed #6 at=6/1");
  }

  @Test
  void batchRespectsLimitButHoldsAtLeastOneEntry() {
    OneServer server = OneServer.of(2).settled();
    assertThat(server.propose(1, X600, "small", X600, "x".repeat(1000)))
        .filteredOn(line -> line.startsWith("send"))
        .extracting(line -> line.replaceAll("x{40}", "x"))
        .containsExactly(
            "send AppendEntries 1->2 term=1 prev=1/1 [2/1 x…(600 bytes), 3/1 small] commit=1"
                + " round=1",
            "send AppendEntries 1->2 term=1 prev=3/1 [4/1 x…(600 bytes)] commit=1 round=1 match=1",
            "send AppendEntries 1->2 term=1 prev=4/1 [5/1 x…(1000 bytes)] commit=1 round=1 match=1");
  }

  @Test
  void followerWithFullWindowReceivesOnlyHeartbeats() {
    OneServer server = OneServer.of(3).settled();
    int sent = 0;
    for (int i = 2; i < 12; i++) {
      List<String> lines = server.propose(i, X600);
      server.persisted();
      server.receive(ok(3, 1, 1, i - 1, i));
      sent += (int) lines.stream().filter(line -> line.contains("AppendEntries 1->2")).count();
    }
    assertThat(sent).isEqualTo(7);
    assertThat(server.elapse(20))
        .contains("send AppendEntries 1->2 term=1 prev=8/1 commit=11 round=2 match=1");
    assertThat(server.receive(ok(2, 1, 1, 1, 2)))
        .anyMatch(line -> line.startsWith("send AppendEntries 1->2 term=1 prev=8/1 [9/1 "));
  }

  @Test
  void nextMessageDetectsGap() {
    OneServer server = OneServer.of(3).settled();
    server.propose(1, "lost");
    assertThat(server.receive(rejected(2, 1, 1, 2, 1, 1)))
        .contains("send AppendEntries 1->2 term=1 prev=1/1 commit=1 round=1");
    assertThat(server.propose(2, "y")).noneMatch(line -> line.contains("AppendEntries 1->2"));
    assertThat(server.receive(ok(2, 1, 1, 1, 1)))
        .containsExactly(
            "noted follower matched, pipelining resumed",
            "send AppendEntries 1->2 term=1 prev=1/1 [2/1 lost, 3/1 y] commit=1 round=1");
  }

  @Test
  void staleResponseDoesNotUndoProgress() {
    OneServer server = OneServer.of(3).settled();
    server.propose(1, "x");
    server.receive(ok(2, 1, 1, 1, 2));
    server.receive(ok(2, 1, 1, 0, 1));
    assertThat(server.receive(rejected(2, 1, 1, 2, 0, 0)))
        .containsExactly("noted stale rejection ignored");
  }

  @Test
  void ignoresStaleRejectionsWhileProbing() {
    OneServer server = OneServer.of(2, 1, 1, 2, 2, 3, 3).leader();
    assertThat(server.receive(rejected(2, 4, 1, 6, 4, 2)))
        .contains("send AppendEntries 1->2 term=4 prev=4/2 commit=0 round=1");
    assertThat(server.receive(rejected(2, 4, 1, 6, 2, 1), rejected(2, 4, 1, 3, 2, 1)))
        .containsExactly("noted stale rejection ignored", "noted stale rejection ignored");
    assertThat(server.receive(rejected(2, 4, 1, 4, 2, 1)))
        .contains("send AppendEntries 1->2 term=4 prev=2/1 commit=0 round=1");
  }

  @Test
  void repeatsLostProbeWithHeartbeat() {
    OneServer server = OneServer.of(3).settled();
    server.propose(1, "x");
    server.receive(rejected(2, 1, 1, 2, 1, 1));
    assertThat(server.on()).isEmpty();
    assertThat(server.elapse(20))
        .contains("send AppendEntries 1->2 term=1 prev=1/1 commit=1 round=2");
  }

  @Test
  void stopsStreamingToUnresponsiveFollower() {
    OneServer server = OneServer.of(3).settled();
    server.propose(1, "x");
    server.wait(99).receive(ok(3, 1, 1, 1, 1));
    assertThat(server.elapse(1)).contains("noted follower unresponsive, pipelining paused");
    assertThat(server.propose(2, "y"))
        .contains("send AppendEntries 1->3 term=1 prev=2/1 [3/1 y] commit=1 round=2 match=1")
        .noneMatch(line -> line.contains("AppendEntries 1->2"));
    // Entry 2 was only delayed, so it is not sent again.
    assertThat(server.receive(ok(2, 1, 2, 2, 1)))
        .contains("send AppendEntries 1->2 term=1 prev=2/1 [3/1 y] commit=1 round=2 match=1");
  }

  @Test
  void resendsEntriesOnlyAfterProbeIsRejected() {
    OneServer server = OneServer.of(3, 1, 1, 1).leader();
    server.wait(99).receive(ok(3, 2, 1, 4, 3));
    assertThat(server.elapse(1)).contains("noted follower unresponsive, pipelining paused");
    assertThat(server.elapse(20))
        .contains("send AppendEntries 1->2 term=2 prev=4/2 commit=0 round=3");
    assertThat(server.receive(rejected(2, 2, 3, 4, 3, 1)))
        .contains("send AppendEntries 1->2 term=2 prev=3/1 commit=0 round=3");
    assertThat(server.receive(ok(2, 2, 3, 3, 3)))
        .contains("send AppendEntries 1->2 term=2 prev=3/1 [4/2 no-op] commit=0 round=3");
  }

  @Test
  void rejectionsOfMessagesBehindALostOneCauseOneResend() {
    OneServer server = OneServer.of(3).settled();
    server.propose(1, "lost");
    server.propose(2, "y");
    server.propose(3, "z");
    server.receive(rejected(2, 1, 1, 2, 1, 1));
    assertThat(server.receive(ok(2, 1, 1, 1, 1))).anyMatch(line -> line.contains("2/1 lost"));
    assertThat(server.receive(rejected(2, 1, 1, 3, 1, 1))).noneMatch(line -> line.contains("1->2"));

    // The next heartbeat detects a second loss.
    server.elapse(20);
    assertThat(server.receive(rejected(2, 1, 2, 4, 1, 1)))
        .contains("send AppendEntries 1->2 term=1 prev=1/1 commit=1 round=2");
  }

  @Test
  void nothingIsAcknowledgedOrCommittedBeforeTheTermIsDurable() {
    OneServer server = OneServer.of(3, 1, 1);
    assertThat(server.receive(append(2, 3, 2, 1, 2, 1)))
        .contains("send AppendEntriesResponse 1->2 term=3 ok match=0 prev=2 round=1")
        .doesNotContain("commit 2");
    assertThat(server.persisted())
        .contains("send AppendEntriesResponse 1->2 term=3 ok match=2 prev=2 round=1", "commit 2");
  }

  @Test
  void acknowledgesDurableEntriesImmediatelyOnHeartbeat() {
    OneServer server = OneServer.of(3, 1);
    server.receive(append(2, 1, 1, 1, 0, 1, entry(2, 1)));
    assertThat(server.receive(append(2, 1, 2, 1, 0, 2)))
        .containsExactly(
            "noted heartbeat acknowledged during a write",
            "send AppendEntriesResponse 1->2 term=1 ok match=1 prev=2 round=2");
  }

  @Test
  void respondsTwiceToEntriesThatStartRound() {
    OneServer server = OneServer.of(3, 1);
    server.receive(append(2, 1, 1, 1, 0, 1));
    assertThat(server.receive(append(2, 1, 1, 1, 0, 2, entry(2, 1))))
        .containsExactly(
            "persist 1 [2/1 e2.1] then AppendEntriesResponse 1->2 term=1 ok match=2 prev=1 round=2",
            "send AppendEntriesResponse 1->2 term=1 ok match=1 prev=1 round=2");
  }

  @Test
  void acknowledgesInheritedWriteToNewLeaderWhenDurable() {
    OneServer server = OneServer.of(3, 1);
    server.receive(append(2, 1, 1, 1, 0, 1, entry(2, 1)));
    assertThat(server.receive(append(3, 2, 1, 1, 0, 1, entry(2, 1))))
        .contains("send AppendEntriesResponse 1->3 term=2 ok match=0 prev=1 round=1");
    assertThat(server.persisted())
        .containsExactly(
            "noted acknowledgment sent after the sync",
            "send AppendEntriesResponse 1->3 term=2 ok match=2 prev=1 round=1");
  }

  @Test
  void followerWithoutLeaderSendsNoAcknowledgment() {
    OneServer server = OneServer.of(3, 1);
    server.receive(append(2, 1, 1, 1, 0, 1, entry(2, 1)));
    server.receive(append(3, 2, 1, 1, 0, 1, entry(2, 1)));
    assertThat(server.elapse(200))
        .containsExactly(
            "noted election postponed, a write is stalled", "leadership term=2 leader=none");
    assertThat(server.persisted()).isEmpty();
    assertThat(server.receive(append(3, 2, 1, 1, 0, 2)))
        .contains("send AppendEntriesResponse 1->3 term=2 ok match=2 prev=1 round=2 disk=200ms");
  }

  @Test
  void staleWriteDoesNotMakeReplacementEntriesDurable() {
    OneServer server = OneServer.of(3, 1);
    server.receive(append(2, 1, 1, 1, 0, 1, entry(2, 1), entry(3, 1)));
    assertThat(server.receive(append(3, 2, 1, 1, 3, 1, entry(2, 2), entry(3, 2))))
        .contains("noted conflicting entries truncated during their write");
    server.on(new Event.Persisted(1));
    assertThat(server.raft().durableIndex()).isEqualTo(1);
    assertThat(server.raft().commitIndex()).isZero();
    assertThat(server.on(new Event.Persisted(2))).contains("commit 3");
  }

  @Test
  void duplicateVoteWaitsForWrite() {
    OneServer server = OneServer.of(3);
    server.receive(vote(2, 1, 0, 0));
    assertThat(server.receive(vote(2, 1, 0, 0)))
        .containsExactly("noted vote granted again to the same candidate");
    server.persisted();
    assertThat(server.receive(vote(2, 1, 0, 0)))
        .contains("send RequestVoteResponse 1->2 term=1 granted");
  }

  @Test
  void neverTruncatesCommittedEntries() {
    OneServer server = OneServer.of(3, 1, 1);
    server.receive(append(2, 1, 2, 1, 2, 1));
    assertThatThrownBy(() -> server.receive(append(3, 2, 1, 1, 0, 1, entry(2, 2))))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("committed entries must not be truncated");
  }

  @Test
  void leaderWithStalledDiskStepsDown() {
    OneServer server = OneServer.of(3).settled();
    server.propose(1, "x");
    for (int i = 0; i < 3; i++) {
      server.elapse(50);
      server.receive(ok(2, 1, 1, 1, 1));
    }
    assertThat(server.elapse(50))
        .startsWith(
            "noted leader stepped down, a write is stalled", "leadership term=1 leader=none");
    assertThat(server.elapse(200)).containsExactly("noted election postponed, a write is stalled");
    server.persisted();
    assertThat(server.elapse(200)).contains("role pre-candidate term=1");
  }

  @Test
  void soleVoterWaitsIndefinitelyForDisk() {
    OneServer server = OneServer.of(1).leader();
    server.elapse(10_000);
    assertThat(server.raft().role()).isEqualTo(RoleName.LEADER);
    assertThat(server.persisted()).contains("commit 1");
  }

  @Test
  void readsEvictedEntriesFromDisk() {
    OneServer server = OneServer.withRecent(1, 2, 1, 1, 1, 1).leader();
    server.receive(rejected(2, 2, 1, 4, 1, 1));
    assertThat(server.receive(ok(2, 2, 1, 1, 1)))
        .containsExactly(
            "noted follower matched, pipelining resumed",
            "noted commit waits, the majority has only entries of earlier terms",
            "noted entries for a follower requested from disk",
            "read-log for=2 from=2 bytes=1024");
    assertThat(server.on()).isEmpty();
    assertThat(server.on(new Event.LogRead(2, 2, List.of(entry(2, 1), entry(3, 1)))))
        .containsExactly(
            "send AppendEntries 1->2 term=2 prev=1/1 [2/1 e2.1, 3/1 e3.1] commit=0 round=1",
            "send AppendEntries 1->2 term=2 prev=3/1 [4/1 e4.1, 5/2 no-op] commit=0 round=1 match=1");
  }

  /** What two uncommitted entries leave of the limit on them. */
  private static final int SPARE = 3000 - 2 * (600 + Entry.OVERHEAD_BYTES);

  /** Returns a busy leader that has read entries 2 to 9, of which member 2's window holds seven. */
  private static OneServer withEntriesReadAhead() {
    OneServer server =
        OneServer.withRecent(1, 3, LongStream.generate(() -> 1).limit(20).toArray()).leader();
    server.receive(rejected(2, 2, 1, 20, 1, 1));
    server.propose(1, X600, X600);
    assertThat(server.receive(ok(2, 2, 1, 1, 1))).contains("read-log for=2 from=2 bytes=" + SPARE);
    assertThat(server.on(readOfFour(2))).filteredOn(line -> line.startsWith("send")).hasSize(4);
    assertThat(server.on(readOfFour(6))).filteredOn(line -> line.startsWith("send")).hasSize(3);
    return server;
  }

  private static Event readOfFour(long from) {
    return new Event.LogRead(
        2,
        from,
        LongStream.range(from, from + 4)
            .mapToObj(index -> new Entry(index, 1, EntryKind.COMMAND, Bytes.utf8(X600)))
            .toList());
  }

  @Test
  void sendsEntriesThatWereReadAheadWhenTheWindowOpens() {
    assertThat(withEntriesReadAhead().receive(ok(2, 2, 1, 7, 8)))
        .contains("read-log for=2 from=10 bytes=" + SPARE)
        .filteredOn(line -> line.startsWith("send"))
        .hasSize(1);
  }

  @Test
  void dropsEntriesThatWereReadAheadIfTheFollowerHasThem() {
    assertThat(withEntriesReadAhead().receive(ok(2, 2, 1, 9, 10)))
        .contains("read-log for=2 from=11 bytes=" + SPARE)
        .noneMatch(line -> line.startsWith("send"));
  }

  @Test
  void dropsEntriesThatWereReadAheadIfProposalsNeedTheMemory() {
    OneServer server = withEntriesReadAhead();
    server.propose(2, X600, X600);
    assertThat(server.receive(ok(2, 2, 1, 7, 8))).contains("read-log for=2 from=9 bytes=1024");
  }

  @Test
  void followersShareTheMemoryForReadingAhead() {
    OneServer server = withEntriesReadAhead();
    server.receive(rejected(3, 2, 1, 20, 1, 1));
    assertThat(server.receive(ok(3, 2, 1, 1, 1)))
        .contains("read-log for=3 from=2 bytes=" + (SPARE - 600 - Entry.OVERHEAD_BYTES));
  }

  @Test
  void retriesEmptyDiskReadInNextRound() {
    OneServer server = OneServer.withRecent(1, 2, 1, 1, 1, 1).leader();
    server.receive(rejected(2, 2, 1, 4, 1, 1));
    server.receive(ok(2, 2, 1, 1, 1));
    assertThat(server.on(new Event.LogRead(2, 2, List.of())))
        .containsExactly("noted entries for a follower are not on disk");
    assertThat(server.on()).isEmpty();
    assertThat(server.elapse(20)).contains("read-log for=2 from=2 bytes=1024");
  }

  @Test
  void readOfCompactedEntriesDoesNotDelayReadsAfterSnapshot() {
    OneServer server = OneServer.withRecent(1, 3, 1, 1, 1, 1).leader();
    server.persisted();
    server.receive(ok(3, 2, 1, 4, 5), rejected(2, 2, 1, 4, 1, 1));
    assertThat(server.receive(ok(2, 2, 1, 1, 1))).contains("read-log for=2 from=2 bytes=1024");
    server.on(
        new Event.SnapshotTaken(new SnapshotMeta(2, 1, server.raft().configuration()), 2, false));
    server.on(new Event.LogRead(2, 2, List.of()));
    assertThat(server.receive(ok(2, 2, 1, 2, 2))).contains("read-log for=2 from=3 bytes=1024");
  }

  @Test
  void dropsStaleDiskRead() {
    OneServer server = OneServer.withRecent(1, 2, 1, 1, 1, 1).leader();
    server.receive(rejected(2, 2, 1, 4, 1, 1));
    server.receive(ok(2, 2, 1, 1, 1));
    Event read = new Event.LogRead(2, 2, List.of(entry(2, 1)));
    // The follower turns out to have the entry that is being read.
    server.receive(ok(2, 2, 1, 2, 2));
    assertThat(server.on(read))
        .containsExactly(
            "noted entries from disk no longer needed",
            "noted entries for a follower requested from disk",
            "read-log for=2 from=3 bytes=1024");
    assertThat(server.on(new Event.LogRead(2, 3, List.of(entry(3, 7)))))
        .contains("noted entries from disk no longer needed");
    server.receive(append(2, 9, 0, 0, 0, 1));
    assertThat(server.on(read)).containsExactly("noted entries from disk no longer needed");
  }

  @Test
  void ignoresMisaddressedMessages() {
    OneServer server = OneServer.of(3);
    assertThat(server.receive(vote(1, 5, 0, 0), new Message.RequestVote(2, 3, 5, 0, 0)))
        .containsExactly(
            "noted message from a non-member ignored", "noted message from a non-member ignored");
    assertThat(server.raft().term()).isZero();
  }

  @Test
  void rejectsTimeGoingBackward() {
    OneServer server = OneServer.of(3);
    server.elapse(10);
    assertThatThrownBy(() -> server.wait(-1).on()).hasMessage("time must not go backward");
  }
}
