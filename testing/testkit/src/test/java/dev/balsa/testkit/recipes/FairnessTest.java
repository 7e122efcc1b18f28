package dev.balsa.testkit.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks fairness: the leader has the lowest latency, so it could win every contended update. */
class FairnessTest {
  private static final int THREADS_PER_PROCESS = 2;
  private static final int UPDATES = 200;
  private static final Duration SYNC_TIME = Duration.ofMillis(10);

  private final AtomicInteger total = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
  void everyMemberAndClientGetsItsShareOfTheUpdates(long seed, boolean inTransaction) {
    try (TestCluster cluster = new TestCluster(3, seed)) {
      System.out.println("LEADER " + cluster.leader());
      List<Balsa> processes =
          List.of(
              cluster.member(1),
              cluster.member(2),
              cluster.member(3),
              cluster.client(),
              cluster.etcdClient());
      // An update must take long enough for the threads of one process to overlap.
      IntStream.rangeClosed(1, 3).forEach(member -> cluster.slowDisk(member, SYNC_TIME));
      Duration start = cluster.elapsed();
      var threads =
          IntStream.range(0, processes.size() * THREADS_PER_PROCESS)
              .mapToObj(i -> updateRepeatedly(processes.get(i % processes.size()), inTransaction))
              .toList();
      int[] shares = new int[processes.size()];
      for (int i = 0; i < threads.size(); i++) {
        shares[i % shares.length] += threads.get(i).join();
      }
      System.out.println("SHARES " + inTransaction + java.util.Arrays.toString(shares) + cluster.elapsed().minus(start));
      assertThat(cluster.member(1).value("counter", Integer.class).get()).isEqualTo(UPDATES);
      assertThat(IntStream.of(shares)).allMatch(share -> share > UPDATES / 20);
    }
  }

  private CompletableFuture<Integer> updateRepeatedly(Balsa balsa, boolean inTransaction) {
    DistributedValue<Integer> counter = balsa.value("counter", Integer.class);
    return balsa.async(() -> {
      int updates = 0;
      for (; total.getAndIncrement() < UPDATES; updates++) {
        if (inTransaction) {
          balsa.transaction(tx -> increment(counter.within(tx)));
        } else {
          increment(counter);
        }
      }
      return updates;
    });
  }

  private static Integer increment(DistributedValue<Integer> counter) {
    return counter.update(n -> n == null ? 1 : n + 1);
  }
}
