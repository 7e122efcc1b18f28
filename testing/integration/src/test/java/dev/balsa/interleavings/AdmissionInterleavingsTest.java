package dev.balsa.interleavings;

import static dev.balsa.interleavings.Interleavings.explore;
import static dev.balsa.interleavings.Schedule.concurrently;
import static java.util.concurrent.Executors.callable;

import dev.balsa.node.RequestLifecycle;
import dev.balsa.node.agents.Quota;
import dev.balsa.server.rpc.WriteWindow;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the classes that decide whether a request proceeds. */
@FaultsTest
@ExtendWith(Interleavings.class)
@CampaignPart("threads")
class AdmissionInterleavingsTest {
  @Test
  void aQuotaAdmitsWhatFitsAndNothingElse() {
    explore(
        () -> {
          Quota quota = new Quota(10);
          return concurrently(
                  () -> quota.tryAcquire(6), () -> quota.tryAcquire(5), () -> quota.tryAcquire(4))
              + " "
              + quota.used();
        },
        "[true, false, true] 10",
        "[false, true, true] 9");
  }

  @Test
  void aRequestThatWasReportedAsNotDoneIsNeverProposed() {
    explore(
        () -> {
          RequestLifecycle request = new RequestLifecycle();
          return concurrently(
              request::abort,
              () -> request.propose() ? "completed " + request.complete() : "dropped");
        },
        "[NOT_DONE, dropped]",
        "[UNKNOWN, completed false]",
        "[null, completed true]");
  }

  @Test
  void everyWaitingWriteStartsWhenTheWindowHasRoom() {
    explore(
        () -> {
          WriteWindow window = new WriteWindow(1);
          List<String> started = new ArrayList<>();
          window.tryAcquire(1);
          concurrently(
              callable(() -> window.release(1)),
              callable(() -> window.add("a", write(window, "a", started))),
              callable(() -> window.add("b", write(window, "b", started))));
          return List.of(started, window.inFlight(), window.waiting());
        },
        "[[a, b], 0, 0]",
        "[[b, a], 0, 0]");
  }

  @Test
  void aWriteIsEitherRemovedOrStarted() {
    explore(
        () -> {
          WriteWindow window = new WriteWindow(1);
          List<String> started = new ArrayList<>();
          WriteWindow.Write write = write(window, "a", started);
          window.tryAcquire(1);
          window.add("a", write);
          List<?> removed =
              concurrently(() -> window.remove(write), callable(() -> window.release(1)));
          return List.of(removed.getFirst(), started, window.inFlight(), window.waiting());
        },
        "[true, [], 0, 0]",
        "[false, [a], 0, 0]");
  }

  private static WriteWindow.Write write(WriteWindow window, String name, List<String> started) {
    return new WriteWindow.Write(
        name,
        () -> 1,
        Runnable::run,
        cost -> {
          started.add(name);
          window.release(cost);
        });
  }
}
