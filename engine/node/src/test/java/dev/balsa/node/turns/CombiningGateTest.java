package dev.balsa.node.turns;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** Explores all interleavings of three threads. Each step reads or writes shared state once. */
class CombiningGateTest {
  private static final int THREADS = 3;

  private enum Step {
    PUTS_MAIL,
    ARRIVES,
    COUNTS,
    TAKES_MAIL,
    LEAVES,
    GONE
  }

  /** One execution with a given thread schedule. */
  private static final class Run {
    final CombiningGate arrivals = new CombiningGate(false);
    final Step[] next = new Step[THREADS];
    final int[] seen = new int[THREADS];
    int mail;
    int inside;

    Run() {
      Arrays.fill(next, Step.PUTS_MAIL);
    }

    boolean isOver(int thread) {
      return next[thread] == Step.GONE;
    }

    void step(int thread) {
      switch (next[thread]) {
        case PUTS_MAIL -> {
          mail++;
          next[thread] = Step.ARRIVES;
        }
        case ARRIVES -> {
          boolean entered = arrivals.enter();
          next[thread] = entered ? Step.COUNTS : Step.GONE;
          inside += entered ? 1 : 0;
          assertThat(inside).as("threads inside").isLessThanOrEqualTo(1);
        }
        case COUNTS -> {
          seen[thread] = arrivals.seen();
          next[thread] = Step.TAKES_MAIL;
        }
        case TAKES_MAIL -> {
          mail = 0;
          next[thread] = Step.LEAVES;
        }
        case LEAVES -> {
          boolean left = arrivals.leave(seen[thread]);
          next[thread] = left ? Step.GONE : Step.COUNTS;
          inside -= left ? 1 : 0;
        }
        case GONE -> throw new AssertionError("thread " + thread + " has left");
      }
    }
  }

  @Test
  void excludesConcurrentHoldersAndLosesNoMessages() {
    Deque<int[]> open = new ArrayDeque<>();
    open.push(new int[0]);
    int orders = 0;
    while (!open.isEmpty()) {
      int[] order = open.pop();
      Run run = new Run();
      for (int thread : order) {
        run.step(thread);
      }
      boolean over = true;
      for (int thread = 0; thread < THREADS; thread++) {
        if (!run.isOver(thread)) {
          over = false;
          int[] longer = Arrays.copyOf(order, order.length + 1);
          longer[order.length] = thread;
          open.push(longer);
        }
      }
      if (over) {
        orders++;
        assertThat(run.mail).as("messages left after schedule %s", Arrays.toString(order)).isZero();
      }
    }
    assertThat(orders).isGreaterThan(1_000);
  }

  @Test
  void joinSucceedsOnlyWhileGateIsHeld() {
    CombiningGate arrivals = new CombiningGate(false);
    assertThat(arrivals.join()).isFalse();
    assertThat(arrivals.enter()).isTrue();
    int seen = arrivals.seen();
    assertThat(arrivals.join()).isTrue();
    assertThat(arrivals.leave(seen)).as("another round is needed").isFalse();
    assertThat(arrivals.leave(arrivals.seen())).isTrue();
  }
}
