package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.balsa.Balsa;
import dev.balsa.BlockingTask;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.BalsaInstance;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.testkit.LeakCheck;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Runs many scripts at once on a member, a client and a client in etcd mode. Each script uses one
 * recipe, and usually has a <em>sick</em> caller or callback, which is slow, throws, or does not
 * return before the end of the run. The cluster has no faults, so every other call must succeed
 * {@linkplain Scene#promptly promptly}, whichever script it belongs to.
 *
 * <p>Each script runs once on each instance at the start, and again when the library's longest
 * timer runs out. At the end, the sick code returns, and the instances must have nothing left.
 */
final class MixedRun implements AutoCloseable {
  /** Enough for the few requests of one call, but not for a {@link #BURST} of them in sequence. */
  static final Duration PROMPT = ofMillis(1500);

  private static final int BURST = 72;
  private static final Duration SYNC_TIME = ofMillis(25);

  /** The time to live of an etcd client's epoch, which is the library's longest timer. */
  private static final Duration TIMER_MAX = ofSeconds(300);

  /** The time within which the scenes of one wave start. */
  private static final int WAVE_MILLIS = 10_000;

  private static final Duration CHECK_INTERVAL = ofMillis(100);

  /** What one scene does. It must close everything that it opens. */
  @FunctionalInterface
  interface Script {
    void run(Scene scene) throws Exception;
  }

  private enum Sickness {
    SLOW,
    THROWS,
    HANGS
  }

  /** What sick code throws. */
  private static final class Symptom extends RuntimeException {
    private static final long serialVersionUID = 1;

    Symptom() {
      super("thrown on purpose", null, false, false);
    }
  }

  /** One run of a script, on a thread of its instance. */
  final class Scene {
    /** The instance that has the sick code. */
    final Balsa balsa;

    final Balsa other;

    /** A name that no other scene uses. */
    final String name = "scene-" + scenes.size();

    final SplittableRandom random = MixedRun.this.random.split();
    private final ApplicationThreads threads;
    private final Sickness sickness = draw(List.of(Sickness.values()));

    private Scene(Balsa balsa) {
      this.balsa = balsa;
      this.other = draw(instances.stream().filter(each -> !each.equals(balsa)).toList());
      this.threads = ((BalsaInstance) balsa).threads();
    }

    <T> T draw(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    /** Shows the sickness of this scene. It ignores interrupts. */
    void misbehave() {
      switch (sickness) {
        case SLOW -> sleep(SeededClusters.duration(random));
        case THROWS -> throw new Symptom();
        case HANGS -> awaitEnd();
      }
    }

    void sleep(Duration time) {
      Deadline.after(threads, time).awaitUninterruptibly(new CompletableFuture<>());
    }

    /** Waits for a future of the script, which is not a simulated one. */
    void await(CompletableFuture<?> future) {
      Deadline.never(threads).awaitUninterruptibly(future);
    }

    /** Waits until every timer of the library has run out at least once. */
    void awaitEnd() {
      await(end);
    }

    /** Starts a sick call. The result is false if its own sickness has made it fail. */
    CompletableFuture<Boolean> startSick(BlockingTask call) {
      return balsa.async(() -> {
        try {
          call.run();
          return true;
        } catch (Symptom _) {
          return false;
        } catch (RejectedException rejected) {
          check(rejected.reason() == RejectedException.Reason.CONFLICT, rejected.toString());
          return false;
        }
      });
    }

    /** Makes a call that must return within {@link #PROMPT}. */
    <T> T promptly(String property, Callable<T> call) throws Exception {
      Expectation expected = new Expectation(property + ", in " + this, cluster.elapsed());
      pending.put(call, expected);
      try {
        return call.call();
      } finally {
        pending.remove(call);
        verify(expected);
      }
    }

    /** Waits for a condition that must hold within {@link #PROMPT}. */
    void soon(String property, BooleanSupplier holds) throws Exception {
      promptly(
          property,
          () -> {
            while (!holds.getAsBoolean()) {
              sleep(SYNC_TIME);
            }
            return true;
          });
    }

    /** Starts a burst of independent calls, which can end promptly only if they overlap. */
    <T> List<T> overlap(String calls, IntFunction<CompletableFuture<T>> call) throws Exception {
      List<CompletableFuture<T>> all = IntStream.range(0, BURST).mapToObj(call).toList();
      return promptly(
          "independent " + calls + " overlap",
          () -> all.stream().map(CompletableFuture::join).toList());
    }

    /** Fails the run, also from a callback, whose exceptions the library would only log. */
    void check(boolean holds, String property) {
      if (!holds) {
        failures.add(new AssertionError(property + ", in " + this));
      }
    }

    @Override
    public String toString() {
      String kind = List.of("member", "client", "etcd client").get(instances.indexOf(balsa));
      return "%s of the %s, where sick code %s".formatted(name, kind, sickness);
    }
  }

  private record Expectation(String property, Duration start) {}

  private final TestCluster cluster;
  private final SplittableRandom random;
  private final List<Balsa> instances;
  private final List<CompletableFuture<?>> scenes = new ArrayList<>();
  private final Map<Callable<?>, Expectation> pending = new LinkedHashMap<>();
  private final List<AssertionError> failures = new ArrayList<>();
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();

  MixedRun(long seed) {
    random = new SplittableRandom(seed);
    cluster = SeededClusters.startInMemory(3, seed, SYNC_TIME);
    instances =
        List.of(cluster.member(1), SeededClusters.clientInOrder(cluster), cluster.etcdClient());
  }

  void play(List<Script> scripts) {
    cluster.leader();
    // The first write of an instance also opens its session or starts its epoch.
    instances.forEach(balsa -> balsa.counter("first").add(1));
    for (Script script : scripts) {
      instances.forEach(balsa -> start(script, balsa));
    }
    pass(TIMER_MAX.minusMillis(WAVE_MILLIS / 2));
    scripts.forEach(script -> start(script, instances.get(random.nextInt(instances.size()))));
    pass(ofMillis(2 * WAVE_MILLIS));

    end.complete(true);
    for (int seconds = 0; !scenes.stream().allMatch(CompletableFuture::isDone); seconds++) {
      if (seconds == 60) {
        throw new AssertionError("every scene ends once the sick code has returned");
      }
      pass(ofSeconds(1));
    }
    instances.forEach(balsa -> LeakCheck.assertIdle(cluster, balsa));
    pass(CHECK_INTERVAL);
    instances.reversed().forEach(Balsa::close);
  }

  private void start(Script script, Balsa balsa) {
    Scene scene = new Scene(balsa);
    scenes.add(
        balsa.runAsync(() -> {
          try {
            scene.sleep(ofMillis(scene.random.nextInt(WAVE_MILLIS)));
            script.run(scene);
          } catch (Exception | AssertionError failure) {
            failures.add(new AssertionError(failure + ", in " + scene, failure));
          }
        }));
  }

  private void verify(Expectation expected) {
    if (cluster.elapsed().minus(expected.start).compareTo(PROMPT) > 0) {
      failures.add(new AssertionError(expected.property));
    }
  }

  private void pass(Duration time) {
    for (long steps = time.dividedBy(CHECK_INTERVAL); steps > 0; steps--) {
      cluster.advance(CHECK_INTERVAL);
      pending.values().forEach(this::verify);
      if (!failures.isEmpty()) {
        AssertionError first = failures.getFirst();
        throw new AssertionError(first.getMessage() + ", at " + cluster.elapsed(), first);
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
