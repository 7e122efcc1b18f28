package dev.balsa.core;

/** Checks that are always on. */
public final class Check {
  private Check() {}

  /**
   * Asserts an invariant. A server that finds its own invariants broken must stop, not go on
   * guessing.
   *
   * @throws IllegalStateException with the message if the condition does not hold
   */
  public static void that(boolean condition, String message) {
    if (!condition) {
      throw new IllegalStateException(message);
    }
  }

  /**
   * Checks a setting.
   *
   * @throws IllegalArgumentException naming the setting, its value and its range
   */
  public static void range(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          name + " is " + value + "; it must be from " + least + " to " + most);
    }
  }
}
