package dev.balsa.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class LeaderCallbacksTest {
  @Test
  void termsThatPassDuringASlowCallbackEndOnlyIfTheApplicationHasSeenThem() throws Exception {
    LeaderCallbacks callbacks = new LeaderCallbacks("test", RealThreads.INSTANCE);
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    callbacks.onLeader(term -> {
      started.complete(true);
      mayReturn.join();
    });
    List<Long> ended = new CopyOnWriteArrayList<>();
    CompletableFuture<?> terminated = callbacks.onFollower(ended::add).terminated();
    callbacks.leads(1);
    Await.result(started);

    List<Long> seen = new ArrayList<>(List.of(1L));
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    for (long term = 2; term < 100; term++) {
      callbacks.leads(term);
      int look = random.nextInt(3);
      for (int repeat = 0; repeat < 2; repeat++) {
        assertThat(
                switch (look) {
                  case 0 -> callbacks.term() == term;
                  case 1 -> callbacks.reportTerm() == term;
                  default -> callbacks.await(Duration.ZERO);
                })
            .isTrue();
      }
      if (look > 0) {
        seen.add(term);
      }
      if (random.nextBoolean()) {
        callbacks.end(term);
      }
    }
    callbacks.stop(null);
    assertThat(callbacks.followerNotified()).isNotDone();
    mayReturn.complete(true);
    Await.result(terminated);
    assertThat(ended).isEqualTo(seen);
    assertThat(callbacks.followerNotified()).isDone();
  }
}
