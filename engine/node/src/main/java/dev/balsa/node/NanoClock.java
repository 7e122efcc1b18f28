package dev.balsa.node;

/**
 * The only source of time in a node. A simulator provides its own. Safe for use by many threads.
 */
@FunctionalInterface
public interface NanoClock {
  /** Nanoseconds since a fixed moment in the past; never decreases. */
  long nanos();

  /** The monotonic clock of this machine, counted from now, so that it never overflows. */
  static NanoClock system() {
    long origin = System.nanoTime();
    return () -> System.nanoTime() - origin;
  }
}
