package dev.balsa.lab.check;

/**
 * One check: observed facts, and a judgement on them. Judging changes nothing and sends no
 * requests.
 */
public interface Criterion {
  /** The line of the contract it proves. */
  Requirement requirement();

  /** Judges the facts. */
  Outcome judge();
}
