package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shipped core gives the same digests in the JVM, in JavaScript and in WebAssembly. */
@BrowserTest
final class CrossPlatformDigestTest {
  private static final String ARGUMENTS =
      "['" + SeedResult.FIRST + "', '" + SeedResult.COUNT + "']";

  @TempDir private Path directory;

  @Test
  void javaScriptGivesTheSameDigests() throws IOException {
    Path script = Translation.toJavaScript(directory, ARGUMENTS);

    assertThat(Engines.runInNode(script)).isEqualTo(SeedResult.lines());
  }

  /** Runs in Chromium, because Node.js supports WebAssembly GC only from version 22. */
  @Test
  void webAssemblyGivesTheSameDigests() throws IOException {
    String script = Translation.toWebAssembly(directory, ARGUMENTS);

    assertThat(Engines.runInChromium(script, directory)).isEqualTo(SeedResult.lines());
  }
}
