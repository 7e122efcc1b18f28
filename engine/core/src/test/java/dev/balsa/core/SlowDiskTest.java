package dev.balsa.core;

import static dev.balsa.core.OneServer.granted;
import static dev.balsa.core.OneServer.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leadership and election timeouts when writes take longer than an election timeout. */
class SlowDiskTest {
  private static Message response(long from, long round, int diskMillis) {
    return new Message.AppendEntriesResponse(
        from, 1, 1, round, true, 1, 1, 0, 0, false, Settings.PRIORITY_MAX, diskMillis);
  }

  private static Message wouldVote(long from, int diskMillis) {
    return new Message.PreVoteResponse(from, 1, 0, 0, true, 0, diskMillis);
  }

  /** Exchanges heartbeats while the leader's disk is busy with one write. */
  private static void write(OneServer leader, int millis, int otherDisksMillis) {
    for (int i = 0; i < millis / 20; i++) {
      leader.elapse(20);
      leader.receive(response(2, 1, otherDisksMillis), response(3, 1, otherDisksMillis));
    }
  }

  @Test
  void slowLeaderStaysIfNoDiskIsMuchFaster() {
    OneServer leader = OneServer.of(3).settled();
    leader.propose(1, "x");
    write(leader, 1000, 260);
    assertThat(leader.raft().role()).isEqualTo(RoleName.LEADER);
    leader.persisted();
    assertThat(leader.receive(ok(2, 1, 1, 1, 2))).contains("commit 2");
  }

  @Test
  void slowLeaderStepsDownForMuchFasterDisk() {
    OneServer leader = OneServer.of(3).settled();
    leader.propose(1, "x");
    write(leader, 980, 249);
    assertThat(leader.raft().role()).isEqualTo(RoleName.LEADER);
    write(leader, 20, 249);
    assertThat(leader.raft().role()).isEqualTo(RoleName.FOLLOWER);
  }

  /** The response that waited for the stalled write has the latency from before it. */
  @ParameterizedTest
  @ValueSource(ints = {220, 300, 1000, 60_000})
  void leaderHasTwoMoreTimeoutsAfterAStallOfAllDisks(int stallMillis) {
    OneServer leader = OneServer.of(3).settled();
    leader.propose(1, "x");
    for (int millis = 20; millis <= stallMillis; millis += 20) {
      write(leader, 20, millis);
    }
    write(leader, 180, 1);
    assertThat(leader.raft().role()).isEqualTo(RoleName.LEADER);
    write(leader, 20, 1);
    assertThat(leader.raft().role()).isEqualTo(RoleName.FOLLOWER);
  }

  @Test
  void leaderWhoseDiskAloneHangsStepsDownAfterTwoTimeouts() {
    OneServer leader = OneServer.of(3).settled();
    write(leader, 20, 150);
    leader.propose(1, "x");
    write(leader, 180, 1);
    assertThat(leader.raft().role()).isEqualTo(RoleName.LEADER);
    write(leader, 20, 1);
    assertThat(leader.raft().role()).isEqualTo(RoleName.FOLLOWER);
  }

  /** The writes are queued, but each completes before another leader could be elected. */
  @Test
  void queuedWritesDoNotCountAsStalled() {
    OneServer leader = OneServer.of(3).settled();
    for (long i = 1; i <= 5; i++) {
      leader.propose(2 * i, "x");
      write(leader, 80, 0);
      leader.propose(2 * i + 1, "y");
      write(leader, 80, 0);
      leader.on(new Event.Persisted(1 + 2 * i));
    }
    assertThat(leader.raft().role()).isEqualTo(RoleName.LEADER);
  }

  /** The candidate's vote and a voter's vote are written sequentially. */
  @Test
  void electionWaitsForVotesToBeWritten() {
    OneServer server = OneServer.of(3);
    server.deadline();
    server.receive(wouldVote(2, 300));
    assertThat(server.raft().term()).isEqualTo(1);
    server.wait(300).persisted();
    server.elapse(99);
    assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    assertThat(server.raft().term()).isEqualTo(1);
    assertThat(server.receive(granted(2, 1))).contains("role leader term=1");
  }

  /** A single one-hour stall must not delay the next election by an hour. */
  @Test
  void waitForDiskIsBounded() {
    OneServer server = OneServer.of(3);
    server.deadline();
    server.receive(wouldVote(2, 3_600_000));
    server.persisted();
    server.run(Timeouts.DISK_TIMEOUTS_MAX * 100 + 200);
    assertThat(server.raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
  }

  /** Member 2 has a slow disk, and member 3 has voted for itself. */
  @ParameterizedTest
  @ValueSource(ints = {1, 150, 400})
  void splitVoteWaitsOnlyAsLongAgainAsTheQuorumTook(int quorumMillis) {
    OneServer server = OneServer.of(3);
    server.deadline();
    server.receive(wouldVote(2, 3_600_000));
    server.wait(quorumMillis).persisted();
    server.receive(new Message.RequestVote(3, 1, 1, 0, 0, false));
    server.receive(new Message.RequestVoteResponse(3, 1, 1, false));
    server.run(quorumMillis + 99);
    assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    server.run(101);
    assertThat(server.raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
  }

  /** Member 3 has a longer log and rejects every attempt at once, so member 2 is needed. */
  @Test
  void candidateWithoutARivalWaitsForASlowVoterAfterARejection() {
    OneServer server = OneServer.of(3);
    server.deadline();
    server.receive(wouldVote(2, 500));
    server.persisted();
    server.receive(new Message.RequestVoteResponse(3, 1, 1, false));
    server.run(500);
    server.receive(new Message.RequestVoteResponse(2, 1, 1, true));
    assertThat(server.raft().role()).isEqualTo(RoleName.LEADER);
  }

  @Test
  void responsesReportDiskLatency() {
    OneServer server = OneServer.of(3, 1);
    server.receive(OneServer.append(2, 1, 1, 1, 0, 1, OneServer.entry(2, 1)));
    server.wait(70).persisted();
    assertThat(server.receive(OneServer.append(2, 1, 2, 1, 0, 2)))
        .isEqualTo(
            List.of("send AppendEntriesResponse 1->2 term=1 ok match=2 prev=2 round=2 disk=70ms"));
  }
}
