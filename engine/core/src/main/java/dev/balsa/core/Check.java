package dev.balsa.core;

/** Assertions that are always enabled. */
public final class Check {
  private Check() {}

  /**
   * Asserts an invariant. A server that detects a violated invariant must stop.
   *
   * @throws IllegalStateException with the given message if the condition is false
   */
  public static void that(boolean condition, String message) {
    if (!condition) {
      throw new IllegalStateException(message);
    }
  }

  /**
   * Checks that a setting is within its range.
   *
   * @throws IllegalArgumentException if it is not; the message names the setting, its value and the
   *     range
   */
  public static void range(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " is " + value + "; it must be from " + min + " to " + max);
    }
  }
}
