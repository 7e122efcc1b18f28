package dev.balsa.testing;

import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Adds the seed, its configuration and the command that repeats the test to the stack trace of
 * every failure. Registered for all tests through {@code META-INF/services}.
 */
public final class ReplayHint implements TestWatcher, AfterAllCallback {
  /** A suppressed exception that only carries the text. */
  private static final class Hint extends Exception {
    private static final long serialVersionUID = 1;

    Hint(String text) {
      super(text, null, false, false);
    }
  }

  @Override
  public void testFailed(ExtensionContext test, @Nullable Throwable failure) {
    if (failure != null) {
      failure.addSuppressed(new Hint(text(test.getRequiredTestClass())));
    }
  }

  /** Covers a failure of the methods that run before or after all tests of a class. */
  @Override
  public void afterAll(ExtensionContext tests) {
    testFailed(tests, tests.getExecutionException().orElse(null));
  }

  private static String text(Class<?> test) {
    String properties =
        Stream.of(
                "effort", "seed", "test.tables", "test.upgraded", "test.tls", "test.authentication")
            .map(name -> "balsa." + name)
            .filter(name -> System.getProperty(name) != null)
            .map(name -> " -D" + name + "=" + System.getProperty(name))
            .collect(Collectors.joining());
    return "the first seed was %d, with %s. To repeat: ./mvnw -pl %s -am test -Dtest=%s%s"
        .formatted(
            Seeds.FIRST,
            TestConfiguration.CURRENT,
            Sources.root().relativize(Path.of("").toAbsolutePath()),
            test.getNestHost().getSimpleName(),
            " -Dbalsa.seeds.from=" + Seeds.FIRST + properties);
  }
}
