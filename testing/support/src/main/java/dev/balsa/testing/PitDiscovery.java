package dev.balsa.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * Aborts tests that PIT runs only to list them. Its JUnit plugin does so in every JVM that it
 * starts, which is once for each class and after each timeout, and that would take far longer than
 * the mutants. Registered for all tests through {@code META-INF/services}; it has no effect outside
 * {@code bin/mutation}.
 */
public final class PitDiscovery implements TestInstancePreConstructCallback, InvocationInterceptor {
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext type, ExtensionContext context) {
    // A factory must run, because it creates the tests to list.
    if (context.getTestMethod().stream().anyMatch(m -> !m.isAnnotationPresent(TestFactory.class))) {
      abortIfListing();
    }
  }

  @Override
  public void interceptDynamicTest(
      Invocation<@Nullable Void> invocation,
      DynamicTestInvocationContext test,
      ExtensionContext context)
      throws Throwable {
    abortIfListing();
    invocation.proceed();
  }

  private static void abortIfListing() {
    boolean listing =
        StackWalker.getInstance().walk(frames -> frames.anyMatch(PitDiscovery::listsTests));
    Assumptions.assumeFalse(listing);
  }

  private static boolean listsTests(StackWalker.StackFrame frame) {
    return frame.getClassName().equals("org.pitest.mutationtest.execute.MutationTestMinion")
        && frame.getMethodName().equals("findTestsForTestClasses");
  }
}
