package dev.balsa.node;

/** The only source of time in a node. A simulator supplies its own implementation. Thread-safe. */
@FunctionalInterface
public interface NanoClock {
  /** Returns the nanoseconds elapsed since a fixed origin. The value never decreases. */
  long nanos();

  /** Returns the system's monotonic clock, starting at zero to avoid overflow. */
  static NanoClock system() {
    long origin = System.nanoTime();
    return () -> System.nanoTime() - origin;
  }
}
