package dev.balsa.lab.page;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Loads the page, which the launcher builds on first use, and opens it in a browser. */
public final class BuiltPage {
  /** The system property that the launcher sets to the path of the built page. */
  public static final String FILE_PROPERTY = "balsa.page";

  /**
   * The system property that the launcher sets to its own path, so that it can be run to build the
   * page.
   */
  private static final String LAUNCHER_PROPERTY = "balsa.launcher";

  private BuiltPage() {}

  /**
   * Reads the page, building it first if necessary, which may take a minute.
   *
   * @param progress the destination of the launcher's progress messages
   * @throws IOException if the page is unavailable and cannot be built
   */
  public static byte[] read(ProcessBuilder.Redirect progress)
      throws IOException, InterruptedException {
    String file = System.getProperty(FILE_PROPERTY);
    if (file != null) {
      return Files.readAllBytes(Path.of(file));
    }
    String launcher = System.getProperty(LAUNCHER_PROPERTY);
    if (launcher == null) {
      throw new IOException(
          "This jar does not include the page. Run ./balsa page in a checkout of Balsa.");
    }
    Path directory = Files.createTempDirectory("balsa-page");
    Path copy = directory.resolve("index.html");
    try {
      int code =
          new ProcessBuilder(launcher, "page", "--write", copy.toString())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(progress)
              .start()
              .waitFor();
      if (code != 0) {
        throw new IOException(
            "The page could not be built. Run '" + launcher + " page' to see why.");
      }
      return Files.readAllBytes(copy);
    } finally {
      Files.deleteIfExists(copy);
      Files.delete(directory);
    }
  }

  /**
   * Opens a URL in the browser. Does nothing if there is no browser, so callers should also print
   * the URL.
   */
  public static void open(URI address) {
    boolean isMac = System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("mac");
    boolean hasScreen =
        isMac || System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
    if (!hasScreen) {
      return;
    }
    try {
      new ProcessBuilder(isMac ? "open" : "xdg-open", address.toString())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException noSuchProgram) {
      return;
    }
  }
}
