package dev.balsa.page;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The page with the translated core, built once for all tests because that takes 15 s. */
final class BuiltPage {
  private static final Path DIRECTORY = Path.of("target/finished").toAbsolutePath();
  private static boolean built;

  private BuiltPage() {}

  /** Returns the page's URL. */
  static synchronized String address() throws IOException {
    if (!built) {
      PageFile.build(Sources.root(), classPath(), Files.createDirectories(DIRECTORY));
      built = true;
    }
    return DIRECTORY.resolve("index.html").toUri().toString();
  }

  /** Surefire may hide the real class path in a jar's manifest, and then reports it here. */
  private static String classPath() {
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }
}
