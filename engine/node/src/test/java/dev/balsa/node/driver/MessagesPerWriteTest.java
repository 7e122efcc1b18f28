package dev.balsa.node.driver;

import static dev.balsa.node.Requests.assertResult;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.node.driver.SteppedCluster.Member;
import dev.balsa.testing.FaultsTest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the number of messages per sequential write in a three-member cluster. */
@FaultsTest
class MessagesPerWriteTest {
  private static final int WRITES = 100;

  @TempDir Path directory;

  @Test
  void leaderWriteUsesFourMessages() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 4711)) {
      assertThat(messages(cluster, cluster.leader())).isEqualTo(4 * WRITES);
    }
  }

  @Test
  void followerWriteUsesAtMostEightMessages() {
    try (SteppedCluster cluster = new SteppedCluster(directory, 3, 4711)) {
      assertThat(messages(cluster, cluster.follower())).isLessThanOrEqualTo(8 * WRITES);
    }
  }

  private static int messages(SteppedCluster cluster, Member member) {
    cluster.advance(100);
    AtomicInteger sent = new AtomicInteger();
    cluster.network.watch(message -> sent.incrementAndGet());
    for (int i = 1; i <= WRITES; i++) {
      CompletableFuture<Bytes> write = member.propose("x");
      cluster.settle();
      assertResult(write, Integer.toString(i));
    }
    return sent.get();
  }
}
