package dev.balsa.internal.remote;

import static dev.balsa.interleavings.Interleavings.explore;
import static dev.balsa.interleavings.Schedule.concurrently;
import static java.util.concurrent.Executors.callable;

import dev.balsa.interleavings.Interleavings;
import dev.balsa.interleavings.Schedule;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@FaultsTest
@ExtendWith(Interleavings.class)
@CampaignPart("threads")
class EventLoopInterleavingsTest {
  private final ApplicationThreads threads =
      (ApplicationThreads)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ApplicationThreads.class},
              (_, method, arguments) -> call(method, arguments));

  private static Object call(Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "nanos" -> Schedule.nanos();
      case "randomId" -> 1L;
      case "start" -> Schedule.fork((Runnable) arguments[1]);
      case "await" -> Schedule.await(((Future<?>) arguments[0])::isDone, (long) arguments[1]);
      default -> throw new UnsupportedOperationException(method.getName());
    };
  }

  @Test
  void tasksRunOneAtATimeAndInOrder() {
    explore(
        () -> {
          EventLoop loop = new EventLoop(threads);
          List<String> events = new ArrayList<>();
          concurrently(
              callable(() -> List.of("a", "b").forEach(name -> loop.execute(task(name, events)))),
              callable(() -> loop.execute(task("x", events))));
          return events;
        },
        "[a, a, b, b, x, x]",
        "[a, a, x, x, b, b]",
        "[x, x, a, a, b, b]");
  }

  @Test
  void theTimerThreadMissesNoTimerAndEndsOnClose() {
    explore(
        () -> {
          EventLoop loop = new EventLoop(threads);
          List<String> events = new ArrayList<>();
          loop.backOff(7, task("later", events));
          loop.backOff(0, task("sooner", events));
          Schedule.await(() -> !events.isEmpty());
          boolean isInTime = Schedule.nanos() < 2_000_000;
          loop.close();
          return List.of(events, isInTime);
        },
        "[[sooner, sooner, later, later], true]");
  }

  /** Returns a task that records its start and its end, and can be preempted in between. */
  private static Runnable task(String name, List<String> events) {
    return () -> {
      events.add(name);
      Schedule.step(name);
      events.add(name);
    };
  }
}
