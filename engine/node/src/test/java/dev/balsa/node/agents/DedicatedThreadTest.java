package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.NanoClock;
import dev.balsa.testing.Await;
import dev.balsa.testing.OptionModel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DedicatedThreadTest {
  private static final long FOR_EVER_NANOS = Long.MAX_VALUE / 2;

  private final Lifecycle lifecycle = new Lifecycle(1, Observers.of());
  private final NanoClock clock = NanoClock.system();
  private final CountDownLatch ended = new CountDownLatch(1);

  private abstract static class IdleAgent implements Agent {
    final AtomicInteger turns = new AtomicInteger();
    final AtomicInteger closes = new AtomicInteger();

    @Override
    public int doWork() {
      turns.incrementAndGet();
      return 0;
    }

    @Override
    public boolean hasWork() {
      return false;
    }

    @Override
    public long deadlineNanos() {
      return FOR_EVER_NANOS;
    }

    @Override
    public void close() {
      closes.incrementAndGet();
    }
  }

  private DedicatedThread start(Agent agent) {
    DedicatedThread runner =
        new DedicatedThread(
            "test-agent", new GuardedAgent(agent, lifecycle, ended::countDown), lifecycle, clock);
    lifecycle.setRunners(List.of(runner));
    runner.start();
    return runner;
  }

  @Test
  void parksWhenIdleAndExitsWithNode() throws Exception {
    IdleAgent agent = new IdleAgent() {};
    DedicatedThread runner = start(agent);
    awaitParked(runner);
    assertThat(agent.turns).hasValueLessThan(10);
    assertThat(runner.isCurrent()).isFalse();
    lifecycle.stop();
    ended.await();
    assertThat(agent.closes).hasValue(1);
  }

  @Test
  void wakesOnMessage() throws Exception {
    Mailbox<String> mailbox = new Mailbox<>();
    LinkedBlockingQueue<String> received = new LinkedBlockingQueue<>();
    IdleAgent agent =
        new IdleAgent() {
          @Override
          public int doWork() {
            List<String> mail = new ArrayList<>();
            mailbox.drain(mail);
            received.addAll(mail);
            return mail.size();
          }
        };
    DedicatedThread runner = start(agent);
    mailbox.setRunner(runner);
    for (int i = 0; i < 100; i++) {
      if (i % 10 == 0) {
        awaitParked(runner);
      }
      mailbox.add("piece " + i);
      assertThat(received.take()).isEqualTo("piece " + i);
    }
    lifecycle.stop();
    ended.await();
  }

  @Test
  void wakesAtDeadline() throws Exception {
    CountDownLatch turned = new CountDownLatch(5);
    start(
        new IdleAgent() {
          @Override
          public int doWork() {
            turned.countDown();
            return 0;
          }

          @Override
          public long deadlineNanos() {
            return clock.nanos() + 1_000_000;
          }
        });
    turned.await();
    lifecycle.stop();
    ended.await();
  }

  @Test
  void staleInterruptDoesNotPreventParking() throws Exception {
    IdleAgent agent =
        new IdleAgent() {
          @Override
          public int doWork() {
            if (turns.incrementAndGet() == 1) {
              Thread.currentThread().interrupt();
              return 1;
            }
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            return 0;
          }
        };
    DedicatedThread runner = start(agent);
    awaitParked(runner);
    assertThat(agent.turns).hasValueLessThan(10);
    lifecycle.stop();
    ended.await();
  }

  @Test
  void agentExceptionFailsNode() throws Exception {
    IllegalStateException broken = new IllegalStateException("broken");
    Agent agent =
        new IdleAgent() {
          @Override
          public int doWork() {
            throw broken;
          }
        };
    start(agent);
    ended.await();
    assertThat(lifecycle.failure()).isSameAs(broken);
  }

  private static void awaitParked(DedicatedThread runner) {
    Thread thread = (Thread) OptionModel.read(runner, "thread");
    Await.until("the thread is parked", () -> thread.getState() == Thread.State.TIMED_WAITING);
  }
}
