package dev.balsa.spring.boot;

import dev.balsa.exception.BalsaStartException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Replaces the stack trace of a failed start with its reason. */
final class StartFailureAnalyzer implements FailureAnalyzer {
  @Override
  public @Nullable FailureAnalysis analyze(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof InvalidSettingsException invalid) {
        return new FailureAnalysis(invalid.problem(), invalid.action(), cause);
      }
      if (cause instanceof BalsaStartException) {
        // The message already says what to do.
        return new FailureAnalysis("Balsa failed to start: " + cause.getMessage(), null, cause);
      }
    }
    return null;
  }
}
