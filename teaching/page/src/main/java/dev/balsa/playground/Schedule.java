package dev.balsa.playground;

import java.util.PriorityQueue;

/** A queue of timed actions. Actions with the same time run in insertion order. */
final class Schedule {
  private record Due(long nanos, long number, Runnable action) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      return nanos != other.nanos
          ? Long.compare(nanos, other.nanos)
          : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Due> queue = new PriorityQueue<>();
  private long added;

  void add(long nanos, Runnable action) {
    queue.add(new Due(nanos, added, action));
    added++;
  }

  /** Returns the time of the next action, or {@link Long#MAX_VALUE} if there is none. */
  long nextNanos() {
    Due next = queue.peek();
    return next == null ? Long.MAX_VALUE : next.nanos();
  }

  /**
   * Removes and returns the next action.
   *
   * @throws IllegalStateException if there is none
   */
  Runnable take() {
    Due next = queue.poll();
    if (next == null) {
      throw new IllegalStateException("no action is scheduled");
    }
    return next.action();
  }
}
