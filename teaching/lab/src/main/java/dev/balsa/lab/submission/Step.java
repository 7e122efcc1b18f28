package dev.balsa.lab.submission;

import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import java.util.List;

/**
 * One check of the exercise, and its outcome.
 *
 * @param part the step that it belongs to: 2a, 2b or 2c
 */
public record Step(String part, Requirement requirement, Outcome outcome) {
  /** Returns whether there are checks, and all that belong to the given part passed. */
  public static boolean passed(List<Step> steps, String part) {
    return !steps.isEmpty()
        && steps.stream().allMatch(step -> !step.part().equals(part) || step.outcome().passed());
  }
}
