package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a duration means the same on both sides of the library's own timeouts. Nothing may
 * fail here, whereas a run with faults must accept a call that fails or is late.
 *
 * <p>In the recipes' simulations, a fault lasts somewhat less or more than the timeout of an
 * election, a request, a lease or a session, and sometimes interrupts the recovery from the
 * previous one. Each timeout, delay, time to live and bound on staleness that they pass to a recipe
 * is drawn around the first three. This test draws the same durations without faults, and checks
 * when each call ends, and that it outlasts an outage that is shorter than its timeout.
 */
@FaultsTest
@CampaignPart("recipes")
class DurationSeedsTest {
  /** The time for the requests of a call. */
  private static final int SLACK_MILLIS = 300;

  private enum Wait {
    LOCK,
    READ_LOCK,
    SEMAPHORE,
    ELECTION,
    POLL,
    RECEIVE,
    LATCH,
    BARRIER
  }

  private enum Delay {
    PUT,
    PUT_IF_ABSENT,
    COMPUTE,
    ELEMENT,
    REDELIVERY
  }

  /** A member, a client and a client in etcd mode, on which all cases run at the same time. */
  private static final class Run implements AutoCloseable {
    final TestCluster cluster;
    final SplittableRandom random;
    final List<Balsa> instances;
    private final Map<String, CompletableFuture<?>> cases = new LinkedHashMap<>();

    Run(long seed) {
      cluster = SeededClusters.start(3, seed);
      random = new SplittableRandom(seed);
      cluster.leader();
      instances = List.of(cluster.member(1), cluster.client(), cluster.etcdClient());
    }

    void start(Balsa balsa, String what, Callable<?> body) {
      cases.put(cases.size() + ": " + what + " on " + balsa, balsa.async(body));
    }

    void isolateInstances() {
      cluster.isolate(1);
      instances.stream().skip(1).forEach(cluster::isolate);
    }

    long millis() {
      return cluster.elapsed().toMillis();
    }

    void finish() {
      for (int i = 0; i < 60 && !cases.values().stream().allMatch(each -> each.isDone()); i++) {
        cluster.advance(Duration.ofSeconds(1));
      }
      cases.forEach((what, outcome) -> {
        assertThat(outcome).as(what).isDone();
        if (outcome.isCompletedExceptionally()) {
          throw new AssertionError(what, outcome.exceptionNow());
        }
      });
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void waitEndsWithItsEventOrItsTimeout(long seed) {
    try (Run run = new Run(seed)) {
      Balsa other = run.cluster.member(2);
      for (Wait wait : Wait.values()) {
        for (Balsa balsa : run.instances) {
          String name = wait.name() + run.instances.indexOf(balsa);
          Duration timeout = SeededClusters.timeout(run.random);
          Duration event = SeededClusters.duration(run.random);
          Callable<?> body =
              () -> {
                AutoCloseable obstacle = obstruct(wait, other, name);
                long start = run.millis();
                Callable<?> removal =
                    () -> {
                      other.sleep(event);
                      obstacle.close();
                      return name;
                    };
                var _ = other.async(removal);
                Duration cause = succeeds(wait, balsa, name, timeout) ? event : timeout;
                return assertThat(run.millis() - start)
                    .isGreaterThanOrEqualTo(cause.toMillis())
                    .isLessThan(Math.min(event.toMillis(), timeout.toMillis()) + SLACK_MILLIS);
              };
          run.start(balsa, wait + " for " + timeout + " with an event after " + event, body);
        }
      }
      run.finish();
    }
  }

  /** A barrier is left out, because its event is another wait. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void waitAfterItsEventTakesOnlyItsRoundTrips(long seed) throws Exception {
    try (Run run = new Run(seed)) {
      for (Wait wait : EnumSet.complementOf(EnumSet.of(Wait.BARRIER))) {
        for (Balsa balsa : run.instances) {
          String name = wait.name() + run.instances.indexOf(balsa);
          obstruct(wait, run.random.nextBoolean() ? balsa : run.cluster.member(2), name).close();
          run.cluster.advance(ofMillis(run.random.nextInt(SLACK_MILLIS)));
          Duration timeout = SeededClusters.duration(run.random).plus(SeededClusters.ROUND_TRIPS);
          Duration start = run.cluster.elapsed();
          assertThat(succeeds(wait, balsa, name, timeout)).as(name).isTrue();
          assertThat(run.cluster.elapsed().minus(start))
              .as(name)
              .isLessThan(SeededClusters.ROUND_TRIPS);
        }
      }
    }
  }

  /** The outage is often longer than the timeout of the first request that the wait sends. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void waitOutlastsAnOutageThatIsShorterThanItsTimeout(long seed) throws Exception {
    try (Run run = new Run(seed)) {
      Balsa other = run.cluster.member(2);
      List<AutoCloseable> obstacles = new ArrayList<>();
      Duration outage = Duration.ofSeconds(25);
      for (Wait wait : Wait.values()) {
        for (Balsa balsa : run.instances) {
          obstacles.add(obstruct(wait, other, wait.name() + run.instances.indexOf(balsa)));
        }
      }
      for (Wait wait : Wait.values()) {
        for (Balsa balsa : run.instances) {
          String name = wait.name() + run.instances.indexOf(balsa);
          Duration rest = SeededClusters.duration(run.random);
          Callable<?> body =
              () -> {
                // Opening a semaphore is a request, which an outage may fail.
                var semaphore = wait == Wait.SEMAPHORE ? balsa.semaphore(name, 1) : null;
                balsa.sleep(outage.minus(rest));
                return semaphore != null
                    ? assertThat(semaphore.tryAcquire(1, ofMinutes(1))).isNotNull()
                    : assertThat(succeeds(wait, balsa, name, ofMinutes(1))).isTrue();
              };
          run.start(balsa, wait + " with " + rest + " of an outage left", body);
        }
      }
      run.cluster.advance(ofMillis(SLACK_MILLIS));
      run.isolateInstances();
      run.cluster.advance(outage);
      run.cluster.heal();
      run.cluster.advance(Duration.ofSeconds(15));
      for (AutoCloseable obstacle : obstacles) {
        run.start(
            other,
            "the removal of an obstacle",
            () -> {
              obstacle.close();
              return obstacle;
            });
      }
      run.finish();
    }
  }

  /** An element often arrives while a consumer is losing the race for the previous one. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void noConsumerWaitsForItsTimeoutWhileAnElementIsThere(long seed) {
    try (Run run = new Run(seed)) {
      // Slow disks commit the consumer's failed attempt and the next element together.
      IntStream.rangeClosed(1, 3).forEach(member -> run.cluster.slowDisk(member, ofMillis(20)));
      for (int round = 0; round < 60; round++) {
        Wait wait = run.random.nextBoolean() ? Wait.POLL : Wait.RECEIVE;
        String name = "queue" + round;
        Balsa balsa = run.instances.get(round % run.instances.size());
        var consumer = balsa.async(() -> succeeds(wait, balsa, name, ofMinutes(1)));
        run.cluster.advance(ofMillis(50));
        Balsa rival = run.cluster.member(run.cluster.leader());
        var queue = rival.queue(name, Long.class);
        queue.put(1L);
        var _ = rival.async(() -> queue.poll(Duration.ZERO) != null);
        run.cluster.advance(Duration.ofNanos(run.random.nextInt(20_000_000)));
        queue.put(2L);
        run.cluster.advance(Duration.ofSeconds(1));
        assertThat(consumer).as(name).isCompletedWithValue(true);
      }
    }
  }

  /** Makes a wait block until the result is closed. */
  private static AutoCloseable obstruct(Wait wait, Balsa balsa, String name)
      throws InterruptedException {
    return switch (wait) {
      case LOCK -> balsa.lock(name).acquire();
      case READ_LOCK -> balsa.readWriteLock(name).writeLock().acquire();
      case SEMAPHORE -> balsa.semaphore(name, 1).acquire(1);
      case ELECTION -> {
        LeaderElection election = balsa.election(name).campaign();
        assertThat(election.waitUntilLeader(ofMinutes(1))).isNotNull();
        yield election;
      }
      case POLL, RECEIVE -> () -> balsa.queue(name, Long.class).put(1L);
      case LATCH -> () -> balsa.latch(name, 1).countDown();
      case BARRIER -> () -> balsa.barrier(name, 2).await();
    };
  }

  private static boolean succeeds(Wait wait, Balsa balsa, String name, Duration timeout)
      throws InterruptedException {
    return switch (wait) {
      case LOCK -> balsa.lock(name).tryAcquire(timeout) != null;
      case READ_LOCK -> balsa.readWriteLock(name).readLock().tryAcquire(timeout) != null;
      case SEMAPHORE -> balsa.semaphore(name, 1).tryAcquire(1, timeout) != null;
      case ELECTION -> balsa.election(name).campaign().waitUntilLeader(timeout) != null;
      case POLL -> balsa.queue(name, Long.class).poll(timeout) != null;
      case RECEIVE -> balsa.queue(name, Long.class).receive(timeout) != null;
      case LATCH -> balsa.latch(name, 1).await(timeout);
      case BARRIER -> {
        try {
          yield balsa.barrier(name, 2).await(timeout) == 1;
        } catch (TimeoutException elapsed) {
          yield false;
        }
      }
    };
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void delayIsExceededByAtMostTwoSecondsAndOnePercent(long seed) {
    try (Run run = new Run(seed)) {
      for (Delay delay : Delay.values()) {
        for (Balsa balsa : run.instances) {
          Duration duration = SeededClusters.duration(run.random);
          long millis = duration.toMillis();
          Callable<?> body =
              () -> {
                long start = run.millis();
                sitOut(delay, balsa, delay.name() + run.instances.indexOf(balsa), duration);
                return assertThat(run.millis() - start)
                    .isBetween(millis, millis + 2000 + millis / 100 + SLACK_MILLIS);
              };
          run.start(balsa, delay + " for " + duration, body);
        }
      }
      run.finish();
    }
  }

  /** Writes an entry or an element, and returns when it has expired or is due. */
  private static void sitOut(Delay delay, Balsa balsa, String name, Duration duration)
      throws InterruptedException {
    var map = balsa.map(name, Long.class);
    var queue = balsa.queue(name, Long.class);
    switch (delay) {
      case PUT -> map.put("k", 1L, duration);
      case PUT_IF_ABSENT -> map.putIfAbsent("k", 1L, duration);
      case COMPUTE -> map.compute("k", absent -> 1L, duration);
      case ELEMENT -> queue.put(1L, duration);
      case REDELIVERY -> {
        queue.put(1L);
        queue.receive().redeliverAfter(duration);
      }
    }
    if (delay == Delay.ELEMENT || delay == Delay.REDELIVERY) {
      assertThat(queue.take()).isOne();
    }
    while (map.get("k") != null) {
      balsa.sleep(ofMillis(100));
    }
  }

  /** The caches of an instance share what they know about the age of its copy. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void nearCacheFailsOnceItIsCutOffForLongerThanItsBound(long seed) {
    try (Run run = new Run(seed)) {
      for (Balsa balsa : run.instances) {
        assertThat(balsa.map("m", Long.class).near(ofMillis(1)).get("k")).isNull();
      }
      run.isolateInstances();
      for (int i = 0; i < 30; i++) {
        Balsa balsa = run.instances.get(i % 3);
        Duration bound = SeededClusters.duration(run.random);
        Duration age = ofMillis(Seeds.above(run.random, (int) bound.toMillis()) + SLACK_MILLIS);
        Callable<?> body =
            () -> {
              balsa.sleep(age);
              return assertThatThrownBy(() -> balsa.map("m", Long.class).near(bound).get("k"))
                  .isInstanceOf(RejectedException.class);
            };
        run.start(balsa, "a bound of " + bound + " after " + age, body);
      }
      run.finish();
    }
  }
}
