package dev.balsa.contract;

import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.recipes.DistributedMap;
import dev.balsa.testing.Await;
import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.TestConfiguration;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Pending asynchronous calls cost no threads. */
interface ThreadsContract extends Deployment {
  TestConfiguration configuration();

  /** Leaves out the fixed pool that reads tables, which blocking calls use too. */
  private static Set<Thread> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.getName().equals("balsa-reader"))
        .collect(Collectors.toSet());
  }

  private List<IntFunction<CompletableFuture<?>>> kinds() {
    DistributedMap<String, Integer> map = first().map(newName(), Integer.class);
    String name = newName();
    Duration ttl = Duration.ofHours(1);
    return List.of(
        i -> map.putAsync("" + i, 0),
        i -> map.putAsync("" + i, 0, ttl),
        i -> map.getAsync("" + i),
        i -> map.containsKeyAsync("" + i),
        i -> map.localAsync("" + i),
        i -> map.putIfAbsentAsync("" + i, 0, ttl),
        i -> map.replaceAsync("" + i, 0),
        i -> map.replaceAsync("" + i, 0, ttl),
        i -> map.replaceKeepingTtlAsync("" + i, 0),
        i -> map.compareAndSetAsync("" + i, 0, 0),
        i -> map.compareAndSetAsync("" + i, 0, 0, ttl),
        i -> map.compareAndSetKeepingTtlAsync("" + i, 0, 0),
        i -> map.removeAsync("" + i, 0),
        i -> map.putIfAbsentAsync("" + i, 0),
        i -> map.removeAsync("" + i),
        i -> first().map(name, Integer.class).sizeAsync(),
        i -> first().value(name + i, Integer.class).compareAndSetAsync(null, 1),
        i -> first().counter(name + i).setAsync(1),
        i -> first().counter(name + i).compareAndSetAsync(1, 2),
        i -> first().counter(name + i).getAsync(),
        i -> first().counter(name + i).clearAsync());
  }

  private static void assertFewThreads(int count, IntFunction<CompletableFuture<?>> call)
      throws Exception {
    Set<Thread> before = threads();
    var pending = IntStream.range(0, count).mapToObj(call).toArray(CompletableFuture<?>[]::new);
    Set<Thread> started = new HashSet<>(threads());
    Await.result(CompletableFuture.allOf(pending));
    started.addAll(threads());
    started.removeAll(before);
    assertThat(started).hasSizeLessThanOrEqualTo(20);
  }

  @Test
  @ResourceLock(Resources.GLOBAL)
  default void pendingCallsNeedNoThreads() throws Exception {
    var kinds = kinds();
    assertFewThreads(500, i -> kinds.get(i % kinds.size()).apply(i / kinds.size()));
  }

  @Test
  @CampaignOnly
  @ResourceLock(Resources.GLOBAL)
  default void thousandsOfPendingCallsOfEachKindNeedNoThreads() throws Exception {
    // Tiny tables sync a snapshot every 4 KiB, so that 100,000 calls would take many minutes.
    int count = configuration().tables() ? 200 : 5000;
    for (var kind : kinds()) {
      assertFewThreads(count, kind);
    }
  }
}
