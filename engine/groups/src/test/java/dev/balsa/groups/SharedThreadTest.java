package dev.balsa.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.NanoClock;
import dev.balsa.node.turns.Agent;
import dev.balsa.node.turns.GuardedAgent;
import dev.balsa.node.turns.Lifecycle;
import dev.balsa.node.turns.Mailbox;
import dev.balsa.node.turns.Observers;
import dev.balsa.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SharedThreadTest {
  private static final long GRID_NANOS = 1_000_000;
  private static final long NEVER = Long.MAX_VALUE;

  private final NanoClock clock = NanoClock.system();
  private final SharedThread thread = new SharedThread("test-shared", clock, GRID_NANOS);
  private final List<TestAgent> all = new ArrayList<>();

  /** A test agent with its own lifecycle and mailbox. */
  private class TestAgent implements Agent {
    final Lifecycle lifecycle = new Lifecycle(1, Observers.of());
    final Mailbox<Runnable> mailbox = new Mailbox<>();
    final AtomicInteger turns = new AtomicInteger();
    final CountDownLatch ended = new CountDownLatch(1);
    final SharedThread.Runner turner;
    volatile long deadlineNanos = NEVER;

    TestAgent() {
      turner = thread.runner(new GuardedAgent(this, lifecycle, ended::countDown), lifecycle);
      mailbox.setRunner(turner);
      lifecycle.setRunners(List.of(turner));
      all.add(this);
      turner.start();
    }

    @Override
    public int doWork() {
      turns.incrementAndGet();
      List<Runnable> mail = new ArrayList<>();
      mailbox.drain(mail);
      mail.forEach(Runnable::run);
      return mail.size();
    }

    /** Sends a message and waits until the agent has processed it. */
    void call() throws InterruptedException {
      CountDownLatch turned = new CountDownLatch(1);
      mailbox.add(turned::countDown);
      turned.await();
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
    public void close() {}
  }

  @AfterEach
  void stopAgentsAndJoinThread() {
    all.forEach(each -> each.lifecycle.stop());
    thread.close();
    assertThat(thread.join(Await.TIMEOUT.toNanos())).isTrue();
    assertThat(thread.agents()).isZero();
    assertThat(all).allSatisfy(each -> assertThat(each.ended.getCount()).isZero());
  }

  private TestAgent started() throws InterruptedException {
    TestAgent one = new TestAgent();
    one.call();
    return one;
  }

  @Test
  void doesNotRunIdleAgents() throws Exception {
    thread.start();
    List<TestAgent> idle = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      idle.add(started());
    }
    TestAgent busy = started();
    int before = idle.stream().mapToInt(each -> each.turns.get()).sum();
    for (int i = 0; i < 1_000; i++) {
      busy.call();
    }
    int after = idle.stream().mapToInt(each -> each.turns.get()).sum();
    // The empty turn after the last call may run late.
    assertThat(after - before).isLessThanOrEqualTo(1);
    assertThat(busy.turns).hasValueGreaterThanOrEqualTo(1_000);
  }

  @Test
  void deadlineRunsOnlyItsAgent() throws Exception {
    thread.start();
    TestAgent other = started();
    other.call();
    int before = other.turns.get();
    CountDownLatch reached = new CountDownLatch(5);
    TestAgent due =
        new TestAgent() {
          @Override
          public int doWork() {
            deadlineNanos = clock.nanos() + 3 * GRID_NANOS;
            reached.countDown();
            return super.doWork();
          }
        };
    reached.await();
    // The empty turn after the call may run late.
    assertThat(other.turns.get() - before).isLessThanOrEqualTo(1);
    due.lifecycle.stop();
    due.ended.await();
  }

  @Test
  void postponedDeadlineDoesNotFire() throws Exception {
    thread.start();
    TestAgent moving = new TestAgent();
    for (int i = 0; i < 20; i++) {
      moving.deadlineNanos = clock.nanos() + TimeUnit.SECONDS.toNanos(1_000);
      moving.call();
    }
    assertThat(moving.turns.get()).isLessThanOrEqualTo(42);
  }

  @Test
  void advancedDeadlineFires() throws Exception {
    thread.start();
    CountDownLatch reached = new CountDownLatch(1);
    TestAgent nearer =
        new TestAgent() {
          @Override
          public int doWork() {
            if (clock.nanos() >= deadlineNanos) {
              deadlineNanos = NEVER;
              reached.countDown();
            }
            return super.doWork();
          }
        };
    nearer.deadlineNanos = clock.nanos() + TimeUnit.SECONDS.toNanos(1_000);
    nearer.call();
    nearer.deadlineNanos = clock.nanos() + 2 * GRID_NANOS;
    nearer.call();
    reached.await();
  }

  @Test
  void busyAgentDoesNotStarveOthers() throws Exception {
    thread.start();
    TestAgent greedy =
        new TestAgent() {
          @Override
          public int doWork() {
            turns.incrementAndGet();
            return 1;
          }
        };
    TestAgent modest = started();
    for (int i = 0; i < 10; i++) {
      modest.call();
    }
    Await.until("both agents run", () -> greedy.turns.get() > 1_000);
    modest.call();
  }

  @Test
  void exceptionStopsOnlyItsNode() throws Exception {
    thread.start();
    TestAgent good = started();
    TestAgent bad = started();
    IllegalStateException broken = new IllegalStateException("broken");
    bad.mailbox.add(() -> {
      throw broken;
    });
    bad.ended.await();
    assertThat(bad.lifecycle.failure()).isSameAs(broken);
    assertThat(bad.turner.isAlive()).isFalse();
    good.call();
    assertThat(good.lifecycle.isRunning()).isTrue();
    assertThat(good.turner.isAlive()).isTrue();
  }

  @Test
  void runsAgentsOnSharedThread() throws Exception {
    thread.start();
    TestAgent one = started();
    assertThat(one.turner.isCurrent()).isFalse();
    CountDownLatch inside = new CountDownLatch(1);
    one.mailbox.add(() -> {
      if (one.turner.isCurrent()
          && one.turner.describeLocation().startsWith("test-shared is in ")) {
        inside.countDown();
      }
    });
    inside.await();
  }

  @Test
  void clearsInterruptBetweenAgents() throws Exception {
    thread.start();
    TestAgent one = started();
    TestAgent other = started();
    CountDownLatch clean = new CountDownLatch(1);
    one.mailbox.add(() -> {
      Thread.currentThread().interrupt();
      other.mailbox.add(() -> {
        if (!Thread.currentThread().isInterrupted()) {
          clean.countDown();
        }
      });
    });
    clean.await();
  }
}
