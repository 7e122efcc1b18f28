package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.internal.requests.Requests;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Fails a test of this module if an instance that it has closed still has a line, a waiter, a watch
 * or a timer. It reads private fields, so that the library needs no code for it.
 *
 * <p>Timers cannot be canceled, so the check runs when the test closes its cluster, and first lets
 * them run out. The process of a simulated member ends with {@code close}, and so do its timers and
 * calls. A member is therefore checked only if no call was running then.
 */
public final class LeakCheck implements InstanceCheck {
  /** Installs the check before the first test. */
  public static final class Installer implements LauncherSessionListener {
    public Installer() {}

    @Override
    public void launcherSessionOpened(LauncherSession session) {
      FACTORY.set(LeakCheck::new);
    }
  }

  /** The longest timer that is not a request timeout, which is the retry of a listener. */
  private static final Duration TIMER_MAX = Duration.ofSeconds(10);

  private static final Duration STEP = Duration.ofMillis(250);

  /** The threads of timers, and of the work that timers start. */
  private static final Set<String> TIMERS = Set.of("balsa-timer", "balsa-worker");

  /** The threads that last as long as the instance, or as one of its listeners. */
  private static final Set<String> UPKEEP =
      Set.of("balsa-lease", "balsa-client-timer", "balsa-reachability", "balsa-schemas");

  private record Instance(Balsa balsa, SimulatedProcess process, ThreadScheduler scheduler) {
    Requests requests() {
      return (Requests) field(balsa, "requests");
    }

    List<String> threads() {
      synchronized (scheduler) {
        return Stream.concat(all(scheduler, "waiting"), all(scheduler, "ready"))
            .map(ApplicationThread.class::cast)
            .filter(each -> process.equals(each.member))
            .map(each -> each.thread().getName())
            .toList();
      }
    }

    boolean runsApplicationCode() {
      return threads().stream().anyMatch(name -> !TIMERS.contains(name) && !UPKEEP.contains(name));
    }

    List<String> leftovers() {
      List<String> left = new ArrayList<>();
      all(balsa, "requests.order.lines").forEach(_ -> left.add("a line of writes"));
      all(balsa, "recipes.caches")
          .flatMap(cache -> Stream.concat(all(cache, "ownKeys"), all(cache, "observers")))
          .forEach(waiter -> left.add("the waiter " + waiter));
      all(balsa, "queues.idleConsumers")
          .flatMap(idle -> all(idle, "consumers"))
          .forEach(_ -> left.add("a waiter of a queue"));
      all(balsa, "backend.watches." + (balsa instanceof BalsaMember ? "closeActions" : "watches"))
          .forEach(_ -> left.add("a watch"));
      // The function of a compute keeps its place for as long as it runs.
      if (!runsApplicationCode()) {
        all(balsa, "requests.backoff.lines").forEach(_ -> left.add("a line of updates"));
      }
      if (process.isAlive()) {
        boolean isClosed = requests().state().isClosing();
        threads().stream()
            .filter(name -> TIMERS.contains(name) || (isClosed && UPKEEP.contains(name)))
            .forEach(name -> left.add("the thread " + name));
      }
      return left;
    }

    void awaitEmpty(TestCluster cluster, Supplier<List<String>> leftovers) {
      Duration limit = TIMER_MAX.plusMillis(2L * requests().backend().requestTimeoutMillis());
      cluster.advance(Duration.ZERO); // The threads that report the end have yet to run.
      for (long i = limit.dividedBy(STEP); i > 0 && !leftovers.get().isEmpty(); i--) {
        cluster.advance(STEP);
      }
      assertThat(leftovers.get()).as("nothing is left in %s", process.name()).isEmpty();
    }
  }

  private final List<Instance> closed = new ArrayList<>();

  @Override
  public void onStart(Balsa balsa, SimulatedProcess process, ThreadScheduler scheduler) {
    Instance instance = new Instance(balsa, process, scheduler);
    Requests requests = instance.requests();
    var _ =
        requests
            .backend()
            .stopped()
            .thenRun(() -> {
              boolean endsCalls =
                  balsa instanceof BalsaMember
                      && (instance.runsApplicationCode() || !requests.pendingWrites().isDone());
              if (requests.state().isClosing() && !endsCalls) {
                closed.add(instance);
              }
            });
  }

  @Override
  public void beforeEnd(TestCluster cluster) {
    ThreadScheduler scheduler = cluster.scheduler();
    if (scheduler.isOver()
        || scheduler.supervision().timeline() != null
        || Thread.currentThread().isInterrupted()) {
      return; // No more time can pass, or it would become part of an application's run.
    }
    for (Instance instance : List.copyOf(closed)) {
      SimulatedProcess process = instance.process;
      if (instance.balsa instanceof BalsaMember
          || (process.isAlive() && process.pausedUntilNanos() == 0)) {
        instance.awaitEmpty(cluster, instance::leftovers);
      }
    }
  }

  /** Checks an open instance whose application has closed everything else. */
  public static void assertIdle(TestCluster cluster, Balsa balsa) {
    SimulatedProcess process =
        balsa instanceof BalsaMember member
            ? cluster.process((int) member.self().id())
            : cluster.process(balsa);
    Instance instance = new Instance(balsa, process, cluster.scheduler());
    instance.awaitEmpty(
        cluster,
        () -> {
          List<String> left = instance.leftovers();
          Stream.of("recipes.caches", "recipes.participants", "queues.idleConsumers", "asyncCalls")
              .flatMap(path -> all(balsa, path))
              .forEach(each -> left.add(each.toString()));
          return left;
        });
  }

  /** Returns the elements of a collection, or the values of a map. */
  private static Stream<Object> all(Object owner, String path) {
    Object found = field(owner, path);
    Collection<?> all = found instanceof Map<?, ?> map ? map.values() : (Collection<?>) found;
    return Stream.of(all.toArray());
  }

  private static Object field(Object owner, String path) {
    Object value = owner;
    for (String name : path.split("\\.", -1)) {
      Field field =
          Stream.<Class<?>>iterate(value.getClass(), type -> type != null, Class::getSuperclass)
              .flatMap(type -> Stream.of(type.getDeclaredFields()))
              .filter(each -> each.getName().equals(name))
              .findFirst()
              .orElseThrow(() -> new AssertionError("there is no field " + path));
      field.setAccessible(true);
      try {
        value = field.get(value);
      } catch (IllegalAccessException impossible) {
        throw new AssertionError(impossible);
      }
    }
    return value;
  }
}
