package dev.balsa.node.agents;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * A nonblocking gate that admits one thread at a time. A thread first enqueues its message and then
 * calls {@link #enter}. If another thread holds the gate, that thread runs another round for the
 * new message. Thread-safe.
 */
final class CombiningGate {
  private final AtomicInteger count;

  /**
   * Creates a gate.
   *
   * @param inside whether a thread initially holds the gate
   */
  CombiningGate(boolean inside) {
    this.count = new AtomicInteger(inside ? 1 : 0);
  }

  /** Returns whether the caller now holds the gate. If not, the holder will process its message. */
  boolean enter() {
    return count.getAndIncrement() == 0;
  }

  /** Registers an arrival only if another thread holds the gate, and returns whether one does. */
  boolean join() {
    for (int before = count.get(); before != 0; before = count.get()) {
      if (count.compareAndSet(before, before + 1)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the number of arrivals, including the holder. Must be called before reading the
   * messages.
   */
  int seen() {
    return count.get();
  }

  /**
   * Releases the gate unless another thread has arrived.
   *
   * @param seen the result of {@link #seen} before the messages were last read
   * @return whether the gate was released; if not, there may be more messages
   */
  boolean leave(int seen) {
    return count.addAndGet(-seen) == 0;
  }
}
