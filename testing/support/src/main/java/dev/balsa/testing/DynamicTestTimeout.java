package dev.balsa.testing;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/**
 * Applies JUnit's default timeout to dynamic tests, which JUnit leaves without one. Registered for
 * all tests through {@code META-INF/services}.
 */
public final class DynamicTestTimeout implements InvocationInterceptor {
  @Override
  public void interceptDynamicTest(
      Invocation<@Nullable Void> invocation,
      DynamicTestInvocationContext test,
      ExtensionContext context) {
    // JUnit reads a value without a unit as seconds.
    long seconds =
        context
            .getConfigurationParameter("junit.jupiter.execution.timeout.default", Long::valueOf)
            .orElseThrow();
    Assertions.assertTimeoutPreemptively(
        Duration.ofSeconds(seconds),
        () -> {
          invocation.proceed();
        });
  }
}
