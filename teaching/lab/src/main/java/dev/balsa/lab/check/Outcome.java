package dev.balsa.lab.check;

/**
 * The result of a check.
 *
 * @param passed whether the requirement was met
 * @param text the findings and measurements; if the requirement was not met, also the expected
 *     values
 */
public record Outcome(boolean passed, String text) {
  /** Returns a passing outcome. */
  public static Outcome pass(String found) {
    return new Outcome(true, found);
  }

  /** Returns a failing outcome. */
  public static Outcome fail(String expected, Object actual) {
    return new Outcome(false, "expected " + expected + ", found " + actual);
  }
}
