package dev.balsa.core;

import java.util.Arrays;

/**
 * A FIFO queue of longs in a ring buffer, with amortized constant-time operations and no boxing.
 */
final class LongQueue {
  private static final int INITIAL_CAPACITY = 16;

  private long[] ring = new long[INITIAL_CAPACITY];
  private int head;
  private int size;

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(long value) {
    if (size == ring.length) {
      long[] larger = Arrays.copyOf(ring, 2 * size);
      for (int i = 0; i < size; i++) {
        larger[i] = at(i);
      }
      ring = larger;
      head = 0;
    }
    ring[slot(size)] = value;
    size++;
  }

  /** Returns the value at the given position, where 0 is the oldest. */
  long at(int position) {
    Check.that(position >= 0 && position < size, "queue read out of bounds");
    return ring[slot(position)];
  }

  void replace(int position, long value) {
    Check.that(position >= 0 && position < size, "queue write out of bounds");
    ring[slot(position)] = value;
  }

  long first() {
    return at(0);
  }

  long removeFirst() {
    long value = at(0);
    head = slot(1);
    size--;
    return value;
  }

  void clear() {
    head = 0;
    size = 0;
  }

  private int slot(int position) {
    return (head + position) & (ring.length - 1);
  }
}
