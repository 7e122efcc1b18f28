package dev.balsa.node.turns;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets one of many threads inside at a time, without waiting. A thread first puts its mail down and
 * then calls {@link #enter}. If another thread is inside, that one does another round for the new
 * mail. Safe for use by many threads.
 */
final class Arrivals {
  private final AtomicInteger count;

  /**
   * Creates it.
   *
   * @param inside whether a thread is inside already
   */
  Arrivals(boolean inside) {
    this.count = new AtomicInteger(inside ? 1 : 0);
  }

  /** Returns whether the caller is inside now. If not, the thread inside will handle its mail. */
  boolean enter() {
    return count.getAndIncrement() == 0;
  }

  /** As {@link #enter}, but only if a thread is inside. Returns whether one is. */
  boolean join() {
    for (int before = count.get(); before != 0; before = count.get()) {
      if (count.compareAndSet(before, before + 1)) {
        return true;
      }
    }
    return false;
  }

  /** The number of threads that have arrived, with the one inside. Must be read before the mail. */
  int seen() {
    return count.get();
  }

  /**
   * Leaves if no other thread has arrived since.
   *
   * @param seen the result of {@link #seen} before the mail was read last
   * @return whether the caller has left; if not, there may be more mail
   */
  boolean leave(int seen) {
    return count.addAndGet(-seen) == 0;
  }
}
