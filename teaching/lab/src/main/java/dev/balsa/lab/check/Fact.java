package dev.balsa.lab.check;

/**
 * A check with a single comparison.
 *
 * @param holds whether the requirement is met
 * @param expected the expected value
 * @param found the actual value
 */
public record Fact(Requirement requirement, boolean holds, String expected, String found)
    implements Criterion {
  /** Returns a check that two values are equal. */
  public static Fact equal(Requirement requirement, Object expected, Object found) {
    return new Fact(requirement, expected.equals(found), expected.toString(), found.toString());
  }

  @Override
  public Outcome evaluate() {
    return holds ? Outcome.pass(found) : Outcome.fail(expected, found);
  }
}
