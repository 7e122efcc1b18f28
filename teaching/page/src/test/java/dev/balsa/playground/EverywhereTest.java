package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shipped core gives the same digests in the JVM, in JavaScript and in WebAssembly. */
@BrowserTest
final class EverywhereTest {
  private static final String ARGUMENTS = "['" + Played.FIRST + "', '" + Played.COUNT + "']";

  @TempDir private Path folder;

  @Test
  void javaScriptGivesTheSameDigests() throws IOException {
    Path script = Translation.toJavaScript(folder, ARGUMENTS);

    assertThat(Engines.runInNode(script)).isEqualTo(Played.lines());
  }

  /** Runs in Chromium, because Node.js supports WebAssembly GC only from version 22. */
  @Test
  void webAssemblyGivesTheSameDigests() throws IOException {
    String script = Translation.toWebAssembly(folder, ARGUMENTS);

    assertThat(Engines.runInChromium(script, folder)).isEqualTo(Played.lines());
  }
}
