package dev.balsa.lab.check;

/**
 * A check of observed facts against a requirement. Evaluating it has no side effects and sends no
 * requests.
 */
public interface Criterion {
  /** Returns the requirement that this check verifies. */
  Requirement requirement();

  /** Evaluates the check. */
  Outcome evaluate();
}
