package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the first README example matches its source file, is short, and runs. */
class HelloWorldTest {
  private static final int LINES_MAX = 25;

  @TempDir Path directory;

  @Test
  void readmeMatchesSource() throws Exception {
    String source = ExampleProgram.of("HelloWorld").source();
    assertThat(ExampleProgram.page("README.md"))
        .contains("<!-- hello -->\n```java\n" + source + "```\n<!-- /hello -->\n");
    assertThat(source.lines()).hasSizeLessThanOrEqualTo(LINES_MAX);
  }

  @Test
  @SystemTest
  void exampleRuns() throws Exception {
    assertThat(ExampleProgram.of("HelloWorld").run(directory))
        .isEqualTo("world" + System.lineSeparator());
  }
}
