package dev.balsa.node.agents;

import static dev.balsa.interleavings.Interleavings.explore;
import static dev.balsa.interleavings.Schedule.concurrently;

import dev.balsa.interleavings.Interleavings;
import dev.balsa.interleavings.Schedule;
import dev.balsa.node.agents.Mailbox.Lane;
import dev.balsa.node.agents.Mailbox.Limits;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests every {@link AgentRunner}, together with a real mailbox and lifecycle. */
@FaultsTest
@ExtendWith(Interleavings.class)
@CampaignPart("threads")
class RunnerInterleavingsTest {
  static final List<String> RUNNERS = List.of("dedicated", "core", "core, virtual caller");

  private static final Observers OBSERVERS = Observers.of();
  private static final long HOUR = TimeUnit.HOURS.toNanos(1);
  private static final long NEVER = Long.MAX_VALUE;

  @ParameterizedTest
  @FieldSource("RUNNERS")
  void everyMessageIsProcessedOnceAndInOrder(String runner) {
    explore(
        () -> {
          Recorder agent = new Recorder(runner, NEVER);
          concurrently(() -> agent.add("a") && agent.add("b"), () -> agent.add("x"));
          return agent.stopAfter(3);
        },
        "[a, b, x, closed]",
        "[a, x, b, closed]",
        "[x, a, b, closed]");
  }

  @ParameterizedTest
  @FieldSource("RUNNERS")
  void aHeldMessageIsProcessedWhenTheHoldIsLifted(String runner) {
    explore(
        () -> {
          Recorder agent = new Recorder(runner, NEVER);
          agent.mailbox.hold(message -> true);
          concurrently(() -> agent.add("lift"), () -> agent.mailbox.offer(Lane.CLIENT, "held", 1));
          return agent.stopAfter(2);
        },
        "[lift, held, closed]",
        "[held, lift, closed]");
  }

  @ParameterizedTest
  @FieldSource("RUNNERS")
  void anEarlierDeadlineIsMet(String runner) {
    explore(
        () -> {
          Recorder agent = new Recorder(runner, HOUR);
          agent.add("hurry");
          return agent.stopAfter(2);
        },
        "[hurry, due, closed]");
  }

  @ParameterizedTest
  @FieldSource("RUNNERS")
  void aDeadlineThatPassesDuringATurnIsMet(String runner) {
    explore(
        () -> {
          Recorder agent = new Recorder(runner, 10);
          concurrently(() -> agent.add("a"), () -> Schedule.advance(10));
          return agent.stopAfter(2);
        },
        "[a, due, closed]",
        "[due, a, closed]");
  }

  @ParameterizedTest
  @FieldSource("RUNNERS")
  void aMessageThatRacesWithAStopIsProcessedDroppedOrRejected(String runner) {
    explore(
        () -> {
          Recorder agent = new Recorder(runner, NEVER);
          return concurrently(() -> agent.stopAfter(0), () -> agent.add("a"));
        },
        "[[a, closed], true]",
        "[[dropped a, closed], true]",
        "[[closed], false]");
  }

  /** An agent that fails stops its node in the same way. */
  @ParameterizedTest
  @FieldSource("RUNNERS")
  void anAgentThatStopsItsNodeIsClosed(String runner) {
    explore(
        () -> {
          Recorder agent = new Recorder(runner, NEVER);
          agent.add("stop");
          return agent.awaitClose();
        },
        "[stop, closed]");
  }

  /** Records its events, and any overlap of its turns. */
  private static final class Recorder implements Agent {
    final Mailbox<String> mailbox = new Mailbox<>(new Limits(1, 1), new Limits(1, 1));
    private final Lifecycle lifecycle = new Lifecycle(1, OBSERVERS);
    private final List<String> events = new ArrayList<>();
    private long deadlineNanos;
    private boolean isInTurn;

    Recorder(String kind, long deadlineNanos) {
      this.deadlineNanos = deadlineNanos;
      Schedule.setVirtual(kind.contains("virtual"));
      AgentRunner runner =
          switch (kind) {
            case "dedicated" -> new DedicatedThread(kind, this, lifecycle, Schedule::nanos);
            default -> new InlineRunner(kind, this, lifecycle, Schedule::nanos);
          };
      mailbox.setRunner(runner);
      lifecycle.setRunners(List.of(runner));
      runner.start();
      // Lets the runner fall asleep without a preemption. The search also tries not to wait.
      Schedule.pause();
    }

    boolean add(String message) {
      return mailbox.add(message);
    }

    List<String> stopAfter(int eventCount) {
      Schedule.await(() -> events.size() >= eventCount);
      lifecycle.stop();
      return awaitClose();
    }

    List<String> awaitClose() {
      Schedule.await(() -> events.contains("closed"));
      return events;
    }

    @Override
    public int doWork() {
      enter();
      List<String> work = new ArrayList<>();
      mailbox.drain(work);
      if (Schedule.nanos() >= deadlineNanos) {
        deadlineNanos = NEVER;
        work.add(Schedule.nanos() < HOUR ? "due" : "overdue");
      }
      if (work.contains("hurry")) {
        deadlineNanos = 10;
      }
      if (work.contains("lift")) {
        mailbox.hold(null);
      }
      if (work.contains("stop")) {
        lifecycle.stop();
      }
      events.addAll(work);
      isInTurn = false;
      return work.size();
    }

    private void enter() {
      if (isInTurn) {
        events.add("overlap");
      }
      isInTurn = true;
    }

    @Override
    public boolean hasWork() {
      return mailbox.hasMessages();
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public void close() {
      enter();
      mailbox.close().forEach(message -> events.add("dropped " + message));
      events.add("closed");
    }
  }
}
