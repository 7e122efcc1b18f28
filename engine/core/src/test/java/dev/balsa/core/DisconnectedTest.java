package dev.balsa.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the election timeout of a follower of server 2 when connections close
 * (docs/design/consensus.md#failover).
 */
class DisconnectedTest {
  private static final Event HEARTBEAT = new Event.Received(OneServer.append(2, 1, 1, 1, 1, 1));
  private static final Event LEADER_LOST = new Event.Disconnected(2);

  private final OneServer server = OneServer.of(3, 1);

  @Test
  void leaderDisconnectShortensElectionTimeout() {
    LongSummaryStatistics millis = waits(HEARTBEAT, LEADER_LOST, LEADER_LOST);
    assertThat(millis.getMin()).isBetween(100L, 102L);
    assertThat(millis.getMax()).isBetween(117L, 119L);
    assertThat(server.deadline()).anyMatch(line -> line.contains("PreVote"));
  }

  @Test
  void followerDisconnectKeepsElectionTimeout() {
    assertThat(waits(HEARTBEAT, new Event.Disconnected(3)).getMax()).isGreaterThan(190);
  }

  @Test
  void heartbeatRestoresFullElectionTimeout() {
    assertThat(waits(HEARTBEAT, LEADER_LOST, HEARTBEAT).getMax()).isGreaterThan(190);
  }

  @Test
  void lateDisconnectStartsNoElection() {
    do {
      server.on(HEARTBEAT);
    } while (deadlineMillis() < 150);
    assertThat(server.wait(130).on(LEADER_LOST)).isEmpty();
  }

  @Test
  void ignoresCandidatesWithinMinimumTimeout() {
    server.on(HEARTBEAT, LEADER_LOST);
    assertThat(server.wait(99).receive(OneServer.preVote(3, 1, 1, 1), OneServer.vote(3, 2, 1, 1)))
        .containsExactly(
            "noted pre-vote ignored, a leader is alive",
            "noted vote request ignored, a leader is alive");
  }

  private LongSummaryStatistics waits(Event... turn) {
    return LongStream.range(0, 200)
        .map(draw -> {
          server.on(turn);
          return deadlineMillis();
        })
        .summaryStatistics();
  }

  private long deadlineMillis() {
    return server.raft().deadlineNanos() / 1_000_000;
  }
}
