package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ParkerTest {
  private final Parker parker = new Parker();

  /**
   * Application threads wake the node's threads and may overflow their stack at any point in doing
   * so. The exact point depends on JIT compilation, so the test repeats while the compiler runs.
   */
  @Test
  @FaultsTest
  void stackOverflowDuringWakeDoesNotDisableLaterWakes() throws InterruptedException {
    for (int round = 0; round < 100; round++) {
      for (int i = 0; i < 100; i++) {
        parker.announce();
        parker.wake();
      }
      AtomicBoolean done = new AtomicBoolean();
      Thread sleeper = Thread.ofPlatform().daemon().start(() -> sleepUntil(done));
      Await.until("the thread is parked", () -> sleeper.getState() == Thread.State.TIMED_WAITING);
      done.set(true);
      Thread.ofPlatform().stackSize(256 << 10).start(this::wakeWithTheLeastStack).join();
      assertThat(sleeper.join(Await.TIMEOUT)).as("the sleeper woke up").isTrue();
    }
  }

  private void sleepUntil(AtomicBoolean done) {
    for (parker.announce(); !done.get(); parker.announce()) {
      parker.park(Long.MAX_VALUE);
    }
    parker.revoke();
  }

  private void wakeWithTheLeastStack() {
    try {
      wakeWithTheLeastStack();
    } catch (StackOverflowError tooDeep) {
      parker.wake();
    }
  }
}
