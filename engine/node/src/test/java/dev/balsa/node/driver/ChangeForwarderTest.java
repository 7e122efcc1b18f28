package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChange.Kind;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import dev.balsa.node.driver.SteppedCluster.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeForwarderTest {
  @TempDir Path directory;

  private static void change(SteppedCluster cluster, Member at, Kind kind, String address) {
    var response = at.node().changes().submit(kind, 4, address);
    cluster.until("the leader responds", response::isDone);
    assertThat(response.join().outcome()).as(response.join().text()).isEqualTo(Outcome.DONE);
    cluster.advance(100);
  }

  /** Returns a request that the network has held back until its caller stopped waiting. */
  private static PeerMessage delayed(SteppedCluster cluster, Member at, Kind kind, String address) {
    List<PeerMessage> sent = new ArrayList<>();
    cluster.network.lose(message -> message instanceof ForwardedChange && sent.add(message));
    at.node().changes().submit(kind, 4, address).cancel(false);
    cluster.network.heal();
    return sent.getFirst();
  }

  private static Outcome remove(SteppedCluster cluster, Member at, Member removed) {
    var response = at.node().changes().submit(Kind.REMOVE, removed.id(), "");
    cluster.until("the leader responds", response::isDone);
    return response.join().outcome();
  }

  @Test
  void removalIsRetryableUntilSilentVoterTimesOut() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member old = cluster.leader();
      Member successor = cluster.follower();
      cluster.advance(100);
      cluster.kill(1 + 2 + 3 - old.id() - successor.id());
      var transfer = old.node().transferLeadership(successor.id());
      cluster.until("the successor leads", transfer::isDone);

      assertThat(remove(cluster, successor, old)).isEqualTo(Outcome.RETRY);
      cluster.advance(successor.node().settings().consensus().electionTimeoutMillis());
      assertThat(remove(cluster, successor, old)).isEqualTo(Outcome.REJECTED);
    }
  }

  @Test
  void delayedChangeDoesNotUndoLaterOne() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 815)) {
      Member leader = cluster.leader();
      Member follower = cluster.follower();
      cluster.advance(100);
      PeerMessage removal = delayed(cluster, follower, Kind.REMOVE, "");
      change(cluster, follower, Kind.ADD_LEARNER, "d:1");

      leader.node().received(follower.id(), removal);
      cluster.advance(100);
      assertThat(leader.node().status().members().configuration().learners()).containsExactly(4L);

      change(cluster, follower, Kind.REMOVE, "");
      assertThat(leader.node().status().members().configuration().learners()).isEmpty();
    }
  }
}
