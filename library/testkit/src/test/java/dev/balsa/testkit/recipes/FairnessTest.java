package dev.balsa.testkit.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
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
  @CsvSource({"1, false", "2, false", "3, true"})
  @FaultsTest
  void membersShareTheUpdatesAndClientsMakeProgress(long seed, boolean inTransaction) {
    try (TestCluster cluster = new TestCluster(3, seed)) {
      cluster.leader();
      List<Balsa> processes =
          List.of(
              cluster.member(1),
              cluster.member(2),
              cluster.member(3),
              cluster.client(),
              cluster.etcdClient());
      // An update must take long enough for the threads of one process to overlap.
      IntStream.rangeClosed(1, 3).forEach(member -> cluster.slowDisk(member, SYNC_TIME));
      var threads =
          IntStream.range(0, processes.size() * THREADS_PER_PROCESS)
              .mapToObj(i -> updateRepeatedly(processes.get(i % processes.size()), inTransaction))
              .toList();
      int[] shares = new int[processes.size()];
      for (int i = 0; i < threads.size(); i++) {
        shares[i % shares.length] += threads.get(i).join();
      }
      assertThat(cluster.member(1).value("counter", Integer.class).get()).isEqualTo(UPDATES);
      int equalShare = UPDATES / shares.length;
      assertThat(IntStream.of(shares).limit(3)).allMatch(share -> share > equalShare * 3 / 10);
      // A starved client would complete only its last calls, after the others have stopped.
      assertThat(IntStream.of(shares).skip(3)).allMatch(share -> share > 2 * THREADS_PER_PROCESS);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "3, true"})
  @FaultsTest
  void slowClientDoesNotStarveWhileLeaderUpdatesContinuously(long seed, boolean inTransaction) {
    try (TestCluster cluster = new TestCluster(3, seed)) {
      Balsa leader = cluster.member(cluster.leader());
      Balsa client = cluster.client();
      IntStream.rangeClosed(1, 3).forEach(member -> cluster.slowDisk(member, SYNC_TIME));
      total.set(-100_000);
      var busy = updateRepeatedly(leader, inTransaction);
      DistributedValue<Integer> counter = client.value("counter", Integer.class);
      UnaryOperator<Integer> slow =
          n -> {
            cluster.advance(SYNC_TIME.multipliedBy(5));
            return n == null ? 1 : n + 1;
          };
      for (int i = 0; i < 3; i++) {
        if (inTransaction) {
          client.transaction(tx -> counter.within(tx).compute(slow));
        } else {
          counter.compute(slow);
        }
      }
      total.set(UPDATES);
      assertThat(busy.join() + 3).isEqualTo(counter.get());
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
    return counter.compute(n -> n == null ? 1 : n + 1);
  }
}
