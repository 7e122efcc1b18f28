package dev.balsa.testkit.recipes;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each run also checks that every key that has a lease expires in the end. */
@FaultsTest
@CampaignPart("recipes")
class ExpirySeedsTest {
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void anEntryLastsForItsNewTimeToLiveAndForTheTimeThatItHasLeft(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong names = new AtomicLong();
      run.play(program -> {
        DistributedMap<String, Long> map =
            program.balsa.map("m" + names.incrementAndGet(), Long.class);
        map.putAll(Map.of("renewed", 1L, "other", 2L), SeededClusters.duration(run.random));
        program.sleep(1500);
        Duration timeToLive = SeededClusters.duration(run.random);
        Duration earliest = run.cluster.elapsed().plus(timeToLive);
        if (!map.setTimeToLive("renewed", timeToLive)) {
          assertThat(map.all()).as("entries expire together, and none is created").isEmpty();
          return;
        }
        Duration asked = run.cluster.elapsed();
        Duration left = map.timeToLive("renewed").orElse(Duration.ZERO);
        for (Long value = 1L; value != null; value = map.get("renewed")) {
          assertThat(value).as("the value stays").isEqualTo(1);
          program.sleep(300);
        }
        assertThat(run.cluster.elapsed())
            .as("no entry expires early")
            .isGreaterThanOrEqualTo(earliest)
            .isGreaterThanOrEqualTo(asked.plus(left).minus(left.dividedBy(100)));
      });
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void aCounterForEachWindowCountsEveryCallOnceAndLeavesNothing(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Set<String> sums = new HashSet<>();
      run.play(program -> {
        Duration start = run.cluster.elapsed();
        long window = start.toSeconds() / 5;
        long sum = program.balsa.counter("w" + window).addAndGet(1, ofSeconds(20));
        if (run.cluster.elapsed().minus(start).toSeconds() < 10) {
          assertThat(sums.add(window + " " + sum)).as("each sum is returned once").isTrue();
        }
      });

      assertThat(run.history("/counter/").filter(change -> change.after() != null))
          .as("no counter is permanent")
          .isNotEmpty()
          .allMatch(change -> change.after().lease() != 0);
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void anAdditionWithATimeToLiveNeverLeavesACounterPermanent(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Set<String> expiring = new HashSet<>();
      run.play(program -> {
        Duration start = run.cluster.elapsed();
        String name = "w" + start.toSeconds();
        DistributedCounter counter = program.balsa.counter(name);
        counter.add(1);
        long sum = counter.addAndGet(1, ofSeconds(20));
        if (run.cluster.elapsed().minus(start).toSeconds() < 10) {
          assertThat(expiring.add("/counter/" + name + "=" + sum)).as("each sum is new").isTrue();
        }
      });

      assertThat(
              run.history("/counter/")
                  .filter(change -> change.after() != null && change.after().lease() != 0)
                  .map(change -> change.key().utf8() + "=" + change.after().value().utf8()))
          .isNotEmpty()
          .containsAll(expiring);
    }
  }

  @Test
  @BalsaTest
  void anAdditionWithATimeToLiveSucceedsBesideBusyPlainOnes(TestCluster cluster) {
    DistributedCounter plain = cluster.member(1).counter("busy");
    plain.set(100);
    AtomicBoolean isOver = new AtomicBoolean();
    for (int i = 0; i < 4; i++) {
      var _ =
          cluster
              .member(1)
              .runAsync(() -> {
                while (!isOver.get()) {
                  plain.add(1);
                }
              });
    }
    assertThat(cluster.member(2).counter("busy").addAndGet(1, ofSeconds(20))).isGreaterThan(100);
    isOver.set(true);
    cluster.advance(ofSeconds(25));
    assertThat(plain.get()).isZero();
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void theFirstStateHasArrivedWhenTheWaitForItSucceeds(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong names = new AtomicLong();
      run.play(program -> {
        DistributedMap<String, Long> map =
            program.balsa.map("m" + names.incrementAndGet(), Long.class);
        map.put("limit", 7L);
        AtomicReference<Map<String, Long>> state = new AtomicReference<>();
        try (Subscription subscription = map.follow(state::set)) {
          Boolean hasArrived =
              run.withTimeout(timeout ->
                  program.unlessClosed(subscription.awaitFirstCall(timeout)) ? true : null);
          run.check(
              hasArrived == null || Map.of("limit", 7L).equals(state.get()), "the state is set");
        }
      });
    }
  }
}
