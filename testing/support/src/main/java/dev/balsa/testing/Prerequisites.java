package dev.balsa.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/**
 * Checks what a test needs from the machine. A missing prerequisite skips the test on a developer's
 * machine and fails it in CI (when the environment variable {@code CI} is {@code true}), so that a
 * passing CI run has run every test.
 */
public final class Prerequisites {
  private Prerequisites() {}

  /**
   * Skips or fails the current test unless a prerequisite is met.
   *
   * @param missing a message that names the prerequisite and how to install it
   */
  public static void require(boolean met, String missing) {
    if (!met && "true".equals(System.getenv("CI"))) {
      throw new AssertionError(missing + " (required when CI=true)");
    }
    Assumptions.assumeTrue(met, missing);
  }

  /** Returns the first of the named programs on the {@code PATH}, or skips or fails the test. */
  public static Path program(String... names) {
    Optional<Path> found =
        Arrays.stream(names)
            .flatMap(name ->
                Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                    .map(directory -> Path.of(directory, name)))
            .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
            .findFirst();
    require(found.isPresent(), String.join(" or ", names) + " is not on the PATH");
    return found.orElseThrow();
  }
}
