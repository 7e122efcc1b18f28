package dev.balsa.testkit.recipes;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.balsa.Balsa;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests writes whose delay or time to live elapses before they are applied. */
@FaultsTest
class ElapsedTimeTest {
  enum Instance {
    MEMBER,
    CLIENT,
    ETCD_CLIENT
  }

  private static final Duration SHORT = ofMillis(1);

  /** Outlasts the lease of a short time, but neither a request nor a delivery. */
  private static final Duration PAUSE = ofSeconds(3);

  private final TestCluster cluster = new TestCluster(3, Seeds.FIRST);
  private final int follower = cluster.leader() % 3 + 1;

  @AfterEach
  void close() {
    cluster.close();
  }

  private Balsa open(Instance kind) {
    return switch (kind) {
      case MEMBER -> cluster.member(follower);
      case CLIENT -> cluster.client();
      case ETCD_CLIENT -> cluster.etcdClient();
    };
  }

  /** Repeats a round, which passes one call to its argument, with a pause at each moment of it. */
  private void pauseAtEachMoment(Balsa balsa, Consumer<Consumer<Runnable>> round) {
    boolean isMember = balsa.equals(cluster.member(follower));
    boolean[] wasTooLate = {false};
    for (int millis = 0; !wasTooLate[0]; millis += 2) {
      Duration moment = ofMillis(millis);
      round.accept(call -> {
        var result = balsa.runAsync(call::run);
        cluster.advance(moment);
        wasTooLate[0] = result.isDone();
        if (isMember) {
          cluster.pause(follower);
          cluster.advance(PAUSE);
          cluster.resume(follower);
        } else {
          cluster.pause(balsa);
          cluster.advance(PAUSE);
          cluster.resume(balsa);
        }
        result.join();
        cluster.advance(PAUSE);
      });
    }
  }

  private static <T> Delivery<T> receiveOnly(DistributedQueue<T> queue) {
    assertThat(queue.size()).isOne();
    Delivery<T> delivery = assertDoesNotThrow(() -> queue.receive(Duration.ZERO));
    assertThat(delivery).isNotNull();
    return delivery;
  }

  @ParameterizedTest
  @EnumSource
  void putAddsTheElement(Instance kind) {
    Balsa balsa = open(kind);
    DistributedQueue<String> queue = balsa.queue("q", String.class);
    pauseAtEachMoment(
        balsa,
        paused -> {
          paused.accept(() -> queue.put("job", SHORT));
          receiveOnly(queue).done();
        });
  }

  @ParameterizedTest
  @EnumSource
  void redeliveryKeepsTheElementAndItsAttempts(Instance kind) {
    Balsa balsa = open(kind);
    DistributedQueue<String> queue = balsa.queue("q", String.class);
    pauseAtEachMoment(
        balsa,
        paused -> {
          queue.put("job");
          Delivery<String> first = receiveOnly(queue);
          paused.accept(() -> first.redeliverAfter(SHORT));
          Delivery<String> second = receiveOnly(queue);
          assertThat(second.attempt()).isEqualTo(2);
          second.done();
        });
  }

  @ParameterizedTest
  @EnumSource
  void entryReplacesTheOldOneAndExpires(Instance kind) {
    Balsa balsa = open(kind);
    DistributedMap<String, String> map = balsa.map("m", String.class);
    pauseAtEachMoment(
        balsa,
        paused -> {
          map.putAll(Map.of("put", "old", "compute", "old"));
          paused.accept(() -> map.put("put", "new", SHORT));
          paused.accept(() -> map.compute("compute", old -> "new", SHORT));
          paused.accept(() -> assertThat(map.putIfAbsent("absent", "new", SHORT)).isNull());
          assertThat(map.all()).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void slowTransactionEndsOnlyTheTimesThatHaveElapsed(Instance kind) throws InterruptedException {
    Balsa balsa = open(kind);
    DistributedQueue<String> queue = balsa.queue("q", String.class);
    DistributedMap<String, String> map = balsa.map("m", String.class);
    map.put("short", "old");
    map.put("kept", "old", ofHours(2));
    balsa.runInTransaction(tx -> {
      queue.within(tx).put("long", ofHours(1));
      queue.within(tx).put("short", SHORT);
      map.within(tx).put("long", "new", ofHours(1));
      map.within(tx).put("short", "new", SHORT);
      map.within(tx).compute("kept", old -> "new");
      cluster.advance(PAUSE);
    });
    assertThat(map.all()).isEqualTo(Map.of("long", "new", "kept", "new"));
    assertThat(queue.poll(Duration.ZERO)).isEqualTo("short");
    assertThat(queue.poll(PAUSE)).isNull();
    assertThat(queue.size()).isOne();
  }
}
