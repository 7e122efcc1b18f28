package dev.balsa.testkit.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.BalsaMember;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks fairness: the leader has the lowest latency, so it could win every contended update. */
class FairnessTest {
  private static final int CLIENTS_PER_MEMBER = 3;
  private static final int UPDATES = 150;
  private static final Duration THINK_TIME = Duration.ofMillis(20);
  private static final Duration SYNC_TIME = Duration.ofMillis(10);

  private final AtomicInteger total = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyMemberGetsItsShareOfTheUpdates(long seed) {
    try (TestCluster cluster = new TestCluster(3, seed)) {
      cluster.leader();
      // An update must take long enough for the clients of one member to overlap.
      IntStream.rangeClosed(1, 3).forEach(member -> cluster.slowDisk(member, SYNC_TIME));
      var clients =
          IntStream.range(0, 3 * CLIENTS_PER_MEMBER)
              .mapToObj(client -> updateRepeatedly(cluster, client % 3 + 1))
              .toList();
      int[] shares = new int[3];
      for (int client = 0; client < clients.size(); client++) {
        shares[client % 3] += clients.get(client).join();
      }
      assertThat(IntStream.of(shares)).allMatch(share -> share > UPDATES / 10);
    }
  }

  private CompletableFuture<Integer> updateRepeatedly(TestCluster cluster, int number) {
    BalsaMember member = cluster.member(number);
    return member.async(() -> {
      int updates = 0;
      for (; total.getAndIncrement() < UPDATES; updates++) {
        cluster.advance(THINK_TIME);
        member.value("counter", Integer.class).update(n -> n == null ? 1 : n + 1);
      }
      return updates;
    });
  }
}
