package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.MapChange;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Gives up the writes that an etcd client holds back until an earlier one has a response. */
class CanceledWritesTest {
  private final TestCluster cluster = SeededClusters.start(1, Seeds.FIRST);
  private final Balsa client = cluster.etcdClient();
  private final DistributedMap<String, Integer> map = client.map("m", Integer.class);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void onlyTheWritesThatAreStillWantedAreSent() {
    map.put("k", 0, ofMinutes(1));
    List<Integer> applied = new ArrayList<>();
    map.listen(
        change -> applied.add(change instanceof MapChange.Put<?, Integer> put ? put.value() : -1));
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    List<Integer> wanted = new ArrayList<>();
    for (int number = 1; number <= 40; number++) {
      if (number == 1 || random.nextBoolean()) {
        wanted.add(number);
        var _ = map.putAsync("k", number);
      } else {
        CompletableFuture<?> write =
            switch (random.nextInt(3)) {
              case 0 -> map.putAsync("k", number);
              case 1 -> map.removeAsync("k");
              default -> map.putAsync("k", number, ofMinutes(1));
            };
        write.cancel(false);
      }
    }

    cluster.advance(ofSeconds(2));

    assertThat(applied).isEqualTo(wanted);
  }

  @Test
  void timedOutPutIsNotSentAlthoughItsCallbackIsStillRunning() {
    map.put("k", 0);
    cluster.slowDisk(1, ofMillis(200));
    var _ = map.putAsync("k", 1);
    var _ =
        map.putAsync("k", 2)
            .orTimeout(50, TimeUnit.MILLISECONDS)
            .whenComplete((_, _) -> cluster.advance(ofSeconds(5)));

    cluster.advance(ofSeconds(2));

    assertThat(map.get("k")).isOne();
  }

  @Test
  void canceledAdditionIsNotSentAfterItsRead() {
    var counter = client.counter("c");
    counter.add(1);

    counter.addAsync(10).cancel(false);
    counter.add(100);

    assertThat(counter.get()).isEqualTo(101);
  }
}
