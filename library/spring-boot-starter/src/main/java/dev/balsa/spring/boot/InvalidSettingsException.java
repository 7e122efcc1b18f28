package dev.balsa.spring.boot;

import org.jspecify.annotations.Nullable;

/** Thrown when the {@code balsa.*} properties are incomplete or contradictory. */
final class InvalidSettingsException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String problem;
  private final String action;

  InvalidSettingsException(String problem, String action) {
    this(problem, action, null);
  }

  InvalidSettingsException(String problem, String action, @Nullable Throwable cause) {
    super(problem + " " + action, cause);
    this.problem = problem;
    this.action = action;
  }

  String problem() {
    return problem;
  }

  String action() {
    return action;
  }
}
