package dev.balsa.lab.grading;

import dev.balsa.lab.code.Stage;

/**
 * A student's result in the programming exercise.
 *
 * @param wasRun whether the code was run, which the instructor must request
 * @param passed the number of stages that it passed
 */
public record CodeResult(boolean wasRun, int passed) {
  /** Returns a table cell, such as "3/4". */
  @Override
  public String toString() {
    return wasRun ? passed + "/" + Stage.values().length : "not run";
  }
}
