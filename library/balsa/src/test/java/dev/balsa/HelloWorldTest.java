package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first program of the README stands in a file of its own, is short, and works. */
class HelloWorldTest {
  private static final int LINES_MAX = 25;

  @TempDir Path folder;

  @Test
  void theReadmeShowsExactlyThisSource() throws Exception {
    String source = ExampleProgram.of("HelloWorld").source();
    assertThat(ExampleProgram.page("README.md"))
        .contains("<!-- hello -->\n```java\n" + source + "```\n<!-- /hello -->\n");
    assertThat(source.lines()).hasSizeLessThanOrEqualTo(LINES_MAX);
  }

  @Test
  @SystemTest
  void itRuns() throws Exception {
    assertThat(ExampleProgram.of("HelloWorld").run(folder))
        .isEqualTo("world" + System.lineSeparator());
  }
}
