package dev.balsa.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.rpc.WriteWindow.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteWindowTest {
  private final WriteWindow window = new WriteWindow(100);
  private final List<Long> started = new ArrayList<>();

  private Write add(long cost) {
    Write write = new Write("connection", () -> cost, Runnable::run, started::add);
    window.add("client", write);
    return write;
  }

  @Test
  void admitsWritesOnlyWhileNotFull() {
    assertThat(window.tryAcquire(99)).isTrue();
    assertThat(window.tryAcquire(500)).isTrue();
    assertThat(window.tryAcquire(1)).isFalse();
    add(60);
    add(70);
    add(80);
    window.release(99);
    assertThat(started).isEmpty();
    window.release(500);
    assertThat(started).containsExactly(60L, 70L);
    assertThat(window.inFlight()).isEqualTo(130);
    assertThat(window.waiting()).isEqualTo(1);
  }

  @Test
  void removedWriteNeverStarts() {
    Write admitted = add(100);
    assertThat(window.remove(add(1))).isTrue();
    assertThat(window.waiting()).isZero();
    assertThat(window.remove(admitted)).isFalse();
    assertThat(window.tryAcquire(1)).isFalse();
    window.release(100);
    assertThat(started).containsExactly(100L);
    assertThat(window.tryAcquire(1)).isTrue();
  }

  @Test
  void chargesCostAtTimeOfAdmission() {
    AtomicLong cost = new AtomicLong(1);
    add(100);
    window.add("client", new Write("connection", cost::get, Runnable::run, started::add));
    add(1);
    cost.set(1000);
    window.release(100);
    assertThat(started).containsExactly(100L, 1000L);
  }

  @Test
  void newWriteDoesNotOvertakeAdmittedWriteOnItsWayToEventLoop() {
    Queue<Runnable> loop = new ArrayDeque<>();
    window.add("client", new Write("connection", () -> 1, loop::add, started::add));
    assertThat(window.tryAcquire(1)).isFalse();
    loop.remove().run();
    assertThat(window.tryAcquire(1)).isTrue();
  }

  @Test
  void writesThatFailImmediatelyDoNotRecurse() {
    add(100);
    for (int i = 0; i < 50_000; i++) {
      window.add("client", new Write("connection", () -> 100, Runnable::run, window::release));
    }
    window.release(100);
    assertThat(window.waiting()).isZero();
    assertThat(window.inFlight()).isZero();
  }

  @Test
  void cheapWriteOvertakesExpensiveWriteOfAnotherClient() {
    add(100);
    add(1000);
    window.add("other", new Write("its connection", () -> 1, Runnable::run, started::add));
    window.release(100);
    assertThat(started).containsExactly(100L, 1L, 1000L);
  }

  @Test
  void writeWhoseEventLoopHasStoppedHoldsNothing() {
    Executor stopped =
        _ -> {
          throw new RejectedExecutionException();
        };
    window.add("client", new Write("connection", () -> 100, stopped, started::add));
    assertThat(window.inFlight()).isZero();
    assertThat(window.waiting()).isZero();
  }
}
